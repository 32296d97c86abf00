using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.AI.Traces;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Warnings;
using AgentNet.Exchanges;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// The second layer of a tool call. It gets the verdict of the rules, and runs the next layer as a step, so that a replay
/// does not repeat it.
/// </summary>
/// <param name="begin">Stores the call in the transcript, unless that is done. No code of the program may see the call before.</param>
/// <param name="keep">Gets the result of a function that has finished although its attempt was cancelled.</param>
internal sealed class StoredFunction(
    TaskModels models, ModelCall call, FunctionInvocationContext invocation, GuardedFunction next, Func<Task> begin, Func<object?, Task<object?>> keep)
{
    private readonly TaskContext _context = models.Context;
    private readonly TaskStep _step = new() { Name = call.Step, What = invocation.Function.Name, Member = call.Run.MemberName };
    private object? _result;
    private FunctionOutcome? _outcome;

    private TaskHistory History => _context.TaskHistory;

    /// <summary>Whether other calls of the same answer may run at the same time.</summary>
    private bool Overlaps => invocation.FunctionCount > 1 && call.Run.Loop!.AllowConcurrentInvocation;

    public async ValueTask<object?> InvokeAsync(CancellationToken cancellationToken)
    {
        // The network itself stores the result of a sub-task. The agents of the framework's BackgroundAgentsProvider outlive its functions, so a
        // replay starts them again, and finds their steps.
        var function = invocation.Function;
        if (function.GetService<NetworkFunction>() is not null) return await RunUnstoredAsync(cancellationToken);

        // An undo waits for each step that has begun, so a call of a cancelled task must halt before its step.
        var rules = new FunctionRules(_context, call);
        if (rules.ApplyTo(function) || History.Undos is not null || Overlaps) await begin();
        await rules.JudgeAsync(invocation);
        if (IsOfBackgroundAgents(function) || !call.Run.IsStored) return await RunUnstoredAsync(cancellationToken);

        var outcome = await RunStepAsync(cancellationToken);
        if (outcome.Result.ValueKind == JsonValueKind.String && StepReader.IsFailure(outcome.Result.GetString()!)) call.Run.NoteFailedCall(call);
        if (_step.StartedAt == 0) return await RecallAsync(outcome, cancellationToken);

        _step.EndedAt = Now();
        _step.Failed = next.HasFailed;
        if (History.Finder is null) _context.Budget.AddToTimeline(_step);
        return call.Policy.LeadsCalls ? FunctionResult.Read(outcome, call) : _result;
    }

    private async Task<FunctionOutcome> RunStepAsync(CancellationToken cancellationToken)
    {
        new ObsoleteCall(models, call, invocation).NoteUnfitArguments();
        var mayRunAgain = MayRunAgain(invocation.Function);
        var step = new NamedStep<JsonElement>(call.Step, () => RunStoredAsync(cancellationToken), isOnce: true)
        {
            MayRunAgain = mayRunAgain, HaltsInDryRun = true, IsStoredFirst = true, Announce = begin,
            IsProgress = !call.Run.FollowsRejection(call.Answer),
        };
        try
        {
            return FunctionOutcome.Read((JsonElement)(await History.RunAsync(step))!);
        }
        catch (OperationCanceledException) when (_outcome is { } finished && next.IsCancelled(cancellationToken))
        {
            // The cancellation has arrived while the step was being stored.
            await keep(FunctionResult.Read(finished, call));
            throw;
        }
    }

    /// <summary>Whether all effects of a function are steps inside it: it has an undo, or is an agent.</summary>
    public static bool MayRunAgain(AIFunction function) => function.GetService<UndoableFunction>() is not null
        || function.UnderlyingMethod?.DeclaringType?.FullName?.StartsWith("Microsoft.Agents.AI.AIAgentExtensions", StringComparison.Ordinal) == true;

    private static bool IsOfBackgroundAgents(AIFunction function) =>
        function.Name.StartsWith("background_agents_", StringComparison.Ordinal)
        && function.UnderlyingMethod?.DeclaringType is { } owner && FrameworkInternals.IsOfFramework(owner);

    private async Task<object?> RecallAsync(FunctionOutcome outcome, CancellationToken cancellationToken)
    {
        GenAISpans.CurrentTool?.SetTag("agentnet.replayed", true);
        call.Amendment = outcome.Amendment;
        await new DroppedCall(_context, call).RecallAsync();
        if (!MayRunAgain(invocation.Function) && History.Finder is null && History.HasUndoIn(call.Step))
            History.Advise(CodeWarnings.UndoLost(call.Content.Name));

        if (outcome.AddsTools)
        {
            History.Advise(CodeWarnings.NotDurable(_step.What, "it adds tools, which cannot be stored. Move its other effects into a function of their own."));
            call.IsApproved = true;
            await TaskHistory.OutsideOfOrderAsync(() => RunUnstoredAsync(cancellationToken));
        }

        FunctionEffects.Repeat(outcome, invocation);
        return FunctionResult.Read(outcome, call);
    }

    private async Task<object?> RunUnstoredAsync(CancellationToken cancellationToken)
    {
        await begin();
        StepScope.Enter(_context, call);
        _context.NameWork($"{call.Step} {ReplacedCalls.KeyOf(call.Content)}");
        return await next.InvokeAsync(cancellationToken);
    }

    private async Task<JsonElement> RunStoredAsync(CancellationToken cancellationToken)
    {
        _step.StartedAt = Now();
        if (!History.ResumesStep) RenamedFunction.NoteFormerNames(invocation.Function, History);
        var leftOut = new LeftOutCalls(models);
        if (await leftOut.FindOutcomeAsync(call) is { } earlier)
        {
            _result = FunctionResult.Read(FunctionOutcome.Read(earlier), call);
            return earlier;
        }

        var effects = new FunctionEffects(invocation);
        var obsolete = await new ObsoleteCall(models, call, invocation).TryEndAsync();
        _result = obsolete ?? await next.InvokeAsync(cancellationToken);
        if (obsolete is null && History.ResumesStep && !next.IsCancelled(cancellationToken)) await leftOut.CheckApprovedAsync();
        if (_result is DataContent file && _context.Exchange is { } exchange && call.Policy.GivesFiles(_context.Options))
            _result = FunctionResult.TryWrite(await exchange.StoreFileAsync(file), _step.What);
        var outcome = effects.AddTo(FunctionResult.Write(_result, call)) with { Amendment = call.Amendment };

        // Of calls that overlap, any may have added a tool, and none must run again on a guess.
        if (Overlaps) outcome = outcome with { AddsTools = false };

        // The step of a cancelled attempt never returns.
        if (next.IsCancelled(cancellationToken)) await keep(FunctionResult.Read(outcome, call));
        else JoinResult(_outcome = outcome);
        return outcome.Write();
    }

    /// <summary>Lets the transcript get a result with the commit of the step, unless its files must be stored first.</summary>
    private void JoinResult(FunctionOutcome outcome)
    {
        if (!call.Policy.LeadsCalls || _context.Exchange is not { } exchange) return;

        var result = FunctionResult.Read(outcome, call);
        if (FunctionResult.FindFile(result) is null && ToolResult.PartsOf(result) is null) exchange.JoinResult(call.Invocation, result);
    }

    private long Now() => _context.Clock.GetUtcNow().ToUnixTimeMilliseconds();
}
