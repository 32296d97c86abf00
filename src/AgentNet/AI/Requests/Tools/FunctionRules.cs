using System.Runtime.InteropServices;
using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Applies the rules over calls to one call of a function. Those of capabilities are checked with their sub-tasks.</summary>
internal readonly struct FunctionRules(TaskContext context, ModelCall call)
{
    private TaskHistory History => context.TaskHistory;

    /// <summary>
    /// Returns the arguments for the rules. These ignore the case of names, so they must not see `Amount` if the function
    /// reads only `amount`.
    /// </summary>
    public static JsonElement ToJson(AIFunction function, IEnumerable<KeyValuePair<string, object?>> arguments)
    {
        var parameters = ApprovalQuestion.ParametersOf(function).ToList();
        var given = arguments.Where(argument => argument.Value is not TaskContext).ToDictionary();
        var missing = parameters.Except(given.Keys).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var read = given.Where(argument => parameters.Contains(argument.Key) || !missing.Contains(argument.Key));
        return JsonSerializer.SerializeToElement(read.ToDictionary(), ChatInput.Json);
    }

    public bool ApplyTo(AIFunction function) => context.GateFor(RuledFunction.RulesOf(function)) is not null;

    /// <summary>Gets the verdict before the step of the call begins. So a step that has begun without one is older than the rules, and goes on.</summary>
    public async ValueTask JudgeAsync(FunctionInvocationContext invocation)
    {
        if (context.GateFor(RuledFunction.RulesOf(invocation.Function)) is not { } gate) return;

        if (History.Expects(call.Step) || History.HasValue(Slots.OfStep(call.Step)))
        {
            call.Verdict = History.FindVerdict(call.Step);
            return;
        }

        var tools = invocation.Options?.Tools?.OfType<AIFunction>().Where(tool => tool is not RenamedFunction.Alias);
        context.Services.GetRequiredService<RuleNameCheck>().NoteTools(tools?.Select(NameOf) ?? []);
        call.Verdict = await JudgeAsync(gate, call.Step, invocation.Function, ArgumentsOf(invocation));
    }

    /// <summary>Asks a person if the verdict wants that. Returns the result for the model if the function may not run.</summary>
    public async ValueTask<string?> EnforceAsync(FunctionInvocationContext invocation)
    {
        if (call.Verdict?.Refusal is { } refusal) return $"Error: {refusal}";
        if (call.Verdict is not { Asks: true } || call.IsApproved) return null;

        var arguments = ArgumentsOf(invocation);
        if (invocation.Function.GetService<ApprovedFunction>() is { } approved && (await approved.AskAsync(arguments)).Refusal is { } denied) return denied;
        if (call.IsApproved) return null;

        var denial = StoredVerdict.FindDenial(await Approval.AskForRuleAsync(context, call, invocation.Function, invocation.Arguments));
        if (denial is not null) History.WithdrawVerdict(call.Verdict);
        return denial;
    }

    /// <summary>Checks the arguments that a person has changed in their approval. Returns the result for the model if the function may not run.</summary>
    public async Task<string?> JudgeEditAsync(AIFunction function, AIFunctionArguments arguments)
    {
        if (call.Amendment?.Arguments is not { } edits || context.GateFor(RuledFunction.RulesOf(function)) is not { } gate) return null;

        History.WithdrawVerdict(call.Verdict);
        var edited = new AIFunctionArguments(ApprovalEdit.Apply(edits, arguments));
        var verdict = await JudgeAsync(gate, CallGate.KeyOfEdit(call.Step), function, edited);

        // The new values may need the approval of another person.
        var editor = Approval.FirstApproverOf(function, call.Verdict);
        var answer = verdict is { Asks: true } ? await AskAfterEditAsync(verdict, editor, function, edited) : null;
        var refusal = answer is null ? verdict?.Refusal : StoredVerdict.FindDenial(answer);
        if (refusal is null) return null;

        History.WithdrawVerdict(verdict);
        call.IsApproved = false;
        call.Amendment = null;
        return $"Error: nothing was done. A person has changed arguments of this call to {JsonSerializer.Serialize(edits, ChatInput.Json)}. {refusal}";
    }

    private static string NameOf(AITool tool) =>
        tool.GetService<NetworkFunction>()?.Capability ?? tool.GetService<FittedFunction>()?.OriginalName ?? tool.Name;

    private static AIFunctionArguments ArgumentsOf(FunctionInvocationContext invocation) =>
        invocation.Function.GetService<FittedFunction>()?.Unwrap(invocation.Arguments) ?? invocation.Arguments;

    /// <summary>An edit that brings in four eyes may have come from a key, so the editor's role approves again under that rule.</summary>
    private Task<Answer?> AskAfterEditAsync(StoredVerdict verdict, Addressee? editor, AIFunction function, AIFunctionArguments edited)
    {
        if (editor is not { IsPerson: false, NeedsFourEyes: false } || !Array.Exists(verdict.Approvers, to => to is { NeedsFourEyes: true }))
            return Approval.AskForRuleAsync(context, call, verdict, function, edited, approved: [editor]);

        call.ApprovedBy.Clear();
        return Approval.AskForRuleAsync(context, call, verdict with { Approvers = [editor, .. verdict.Approvers] }, function, edited, approved: []);
    }

    private async Task<StoredVerdict?> JudgeAsync(CallGate gate, string key, AIFunction function, AIFunctionArguments arguments)
    {
        var (tool, json) = (NameOf(function), ToJson(function, arguments));

        // A model whose answers are not stored may make another call at this place in the next attempt.
        if (!call.Run.IsStored) key = $"{key} {tool} {TaskIds.Hash(JsonMarshal.GetRawUtf8Value(json).ToArray())}";
        try
        {
            var pending = context.Describe(tool, json, call.Run.MemberName, RuledFunction.RulesOf(function));
            return await gate.JudgeFunctionAsync(key, pending, call.Run.IsStored);
        }
        catch (OperationCanceledException)
        {
            await History.HaltIfEndedAsync();
            throw;
        }
    }
}
