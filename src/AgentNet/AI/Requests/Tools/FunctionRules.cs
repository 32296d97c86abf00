using System.Runtime.InteropServices;
using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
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
        call.Verdict = await JudgeAsync(gate, call.Step, invocation.Function, FittedFunction.Unwrap(invocation).Arguments);
    }

    /// <summary>Asks a person if the verdict wants that. Returns the result for the model if the function may not run.</summary>
    public async ValueTask<string?> EnforceAsync(FunctionInvocationContext invocation)
    {
        if (call.Verdict?.Refusal is { } refusal) return $"Error: {refusal}";
        if (call.Verdict is not { Asks: true } || call.IsApproved) return null;

        var (function, arguments) = FittedFunction.Unwrap(invocation);
        if (invocation.Function.GetService<ApprovedFunction>() is { } approved && (await approved.AskAsync(arguments)).Refusal is { } denied) return denied;
        if (call.IsApproved) return null;

        var approval = call.Approval;
        var answer = await Approval.ObserveAsync(call, () => approval.AskAsync(function, arguments, needsApproval: false, appliesEdits: false));
        var denial = StoredVerdict.FindDenial(answer);
        if (denial is not null) History.WithdrawVerdict(call.Verdict);
        return denial;
    }

    /// <summary>Returns the arguments with which an approved call runs, or the result for the model if it may not run after all.</summary>
    public async Task<(string? Refusal, AIFunctionArguments Approved)> ConfirmAsync(AIFunction function, AIFunctionArguments arguments)
    {
        // The program's own caller may have approved it, without a question.
        if (call.Approval.Demands.YesCount == 0) return (null, arguments);

        var (approved, problem) = call.Approval.Bind(function, arguments);
        if (call.IsConfirmed) return (null, approved);

        var refusal = problem is not null
            ? DroppedCall.Result
            : await JudgeEditAsync(function, arguments, approved) ?? await JudgeAgainAsync(function, arguments, approved);
        call.IsConfirmed = refusal is null;
        if (refusal is null) return (null, approved);

        History.WithdrawVerdict(FindLatestVerdict());
        call.IsApproved = false;
        call.Amendment = null;
        return (refusal, arguments);
    }

    private static string NameOf(AITool tool) =>
        tool.GetService<NetworkFunction>()?.Capability ?? tool.GetService<FittedFunction>()?.OriginalName ?? tool.Name;

    /// <summary>A model whose answers are not stored may make another call at this place in the next attempt.</summary>
    private string KeyOf(string place, string tool, JsonElement arguments) =>
        call.Run.IsStored ? place : $"{place} {tool} {TaskIds.Hash(JsonMarshal.GetRawUtf8Value(arguments).ToArray())}";

    private StoredVerdict? FindLatestVerdict() => History.FindVerdict(CallGate.KeyOfEdit(call.Step)) ?? call.Verdict;

    /// <summary>Checks the arguments that a person has changed, which all further approvers must see.</summary>
    private async Task<string?> JudgeEditAsync(AIFunction function, AIFunctionArguments arguments, AIFunctionArguments edited)
    {
        if (call.Amendment?.Arguments is not { } edits) return null;

        History.WithdrawVerdict(call.Verdict);
        var verdict = context.GateFor(RuledFunction.RulesOf(function)) is { } gate
            ? await JudgeAsync(gate, CallGate.KeyOfEdit(call.Step), function, edited)
            : null;
        call.Approval.Demands.Require([.. call.Approval.OwnDemands, .. verdict?.Approvers ?? []]);
        if ((verdict?.Refusal ?? await AskOpenAsync(function, arguments, verdict)) is not { } refusal) return null;

        History.WithdrawVerdict(verdict);
        return $"Error: nothing was done. A person has changed arguments of this call to {JsonSerializer.Serialize(edits, ChatInput.Json)}. {refusal}";
    }

    /// <summary>Asks the present rules and demands after the last yes. They can only refuse the call, or ask further.</summary>
    private async Task<string?> JudgeAgainAsync(AIFunction function, AIFunctionArguments arguments, AIFunctionArguments approved)
    {
        if (!context.Options.Has(Change.RulesAreAskedAgain)) return null;

        var (demands, gate) = (call.Approval.Demands, context.GateFor(RuledFunction.RulesOf(function)));
        while (true)
        {
            // A function that has begun its work in an earlier attempt goes on.
            var recheck = new Recheck(KeyOf(call.Step, NameOf(function), ToJson(function, approved)), FindLatestVerdict(), demands);
            if (HasBegunWork() && History.FindVerdict(recheck.Key) is null) return null;

            var verdict = gate is null ? null : await JudgeAsync(gate, recheck.Key, function, approved, recheck);
            if (verdict?.Refusal is { } refusal) return $"Error: nothing was done, although a person had approved it. {refusal}";

            demands.RequireAgain([.. OwnDemandsOf(function).Select(to => to?.Insist()), .. verdict?.Approvers ?? []]);
            if (!demands.IsOpen) return null;
            if (await AskOpenAsync(function, arguments, verdict) is { } denial) return denial;
        }
    }

    private static Addressee?[] OwnDemandsOf(AIFunction function) => function.GetService<AddressedFunction>()?.ListDemands() ?? [];

    private bool HasBegunWork()
    {
        if (!History.ResumesStep) return false;

        var inside = History.ListOperationsHere();
        var next = inside.Find(record => record is { Live: null, Begun.Kind: not OperationKind.Value });
        return next is not null && !EarlierApprovals.ListAmong(inside).Contains(next);
    }

    private async Task<string?> AskOpenAsync(AIFunction function, AIFunctionArguments arguments, StoredVerdict? verdict) =>
        await call.Approval.AskOpenAsync(function, arguments, verdict?.AskReason) is { } answer ? StoredVerdict.FindDenial(answer) : null;

    private async Task<StoredVerdict?> JudgeAsync(CallGate gate, string key, AIFunction function, AIFunctionArguments arguments, Recheck? recheck = null)
    {
        var (tool, json) = (NameOf(function), ToJson(function, arguments));
        try
        {
            var pending = context.Describe(tool, json, call.Run.MemberName, RuledFunction.RulesOf(function));
            pending.OwnDemands = OwnDemandsOf(function);
            return recheck is null
                ? await gate.JudgeFunctionAsync(KeyOf(key, tool, json), pending, call.Run.IsStored)
                : await gate.JudgeAgainAsync(recheck, pending);
        }
        catch (OperationCanceledException)
        {
            await History.HaltIfEndedAsync();
            throw;
        }
    }
}
