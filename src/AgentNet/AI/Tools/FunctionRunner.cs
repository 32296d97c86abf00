using AgentNet.Agents;
using AgentNet.Definitions;
using AgentNet.Exchanges;
using AgentNet.History;
using AgentNet.History.Operations;
using AgentNet.Messages;
using AgentNet.Steps;
using Microsoft.Extensions.AI;

namespace AgentNet.ModelSteps;

/// <summary>Runs one call of a function as a step, so that a replay does not repeat it.</summary>
internal sealed class FunctionRunner(TaskModels models, ModelCall call, FunctionInvocationContext invocation, FunctionHook hook)
{
    // The default of FunctionInvokingChatClient. A hosted agent that keeps it has no limit, since the LoopGuard ends its loops.
    private const int UsualErrorLimit = 3;
    private const string UnfitNote = "unfit arguments";

    private readonly TaskContext _context = models.Context;
    private readonly TaskStep _step = new() { Name = call.Step, What = invocation.Function.Name, Member = call.Run.MemberName };
    private object? _result;
    private FunctionOutcome? _outcome;

    private TaskHistory History => _context.TaskHistory;

    public async ValueTask<object?> InvokeAsync(CancellationToken cancellationToken)
    {
        ModelCall.Current = call;
        invocation.Function = (AIFunction)new ToolRules(_context, call.Run).Bind(invocation.Function);

        // An agent is usually created without services, and its functions get those of the task.
        if (call.Run.Host is not null && (call.IsOwn || invocation.Arguments.Services?.GetService<IServiceScopeFactory>() is null))
            invocation.Arguments.Services = call.Run.Host.Services;
        models.Names.AddBusy(call.Run, 1);
        try
        {
            await call.Run.HaltIfEndedAsync();
            if (call.Run.Host is { } host) await host.Calls.BeginCallAsync(call);

            var result = Approval.AddNote(await KeepAsync(await GetResultAsync(cancellationToken)), call);
            return call.IsOwn ? call.Run.Guard.Check(call, result) : result;
        }
        catch (Exception error)
        {
            call.Run.Fail(error);
            if (EndsAttempt(error)) models.Fail(error);
            throw;
        }
        finally
        {
            models.Names.AddBusy(call.Run, -1);
        }
    }

    private static bool EndsAttempt(Exception error) =>
        error is TaskSleepsException or TaskPostponedException or PermanentTaskException { Code: "signal-mismatch" };

    /// <summary>Adds a result to the transcript, and returns it for the model. A single file goes to the person.</summary>
    private async Task<object?> KeepAsync(object? result)
    {
        if (call.Run.Host is not { } host) return result;

        var file = _context.Exchange is null ? null : FunctionResult.FindFile(result);
        var stored = file is null ? await StoreFilesAsync(result) : result = FunctionResult.Describe(file, invocation.Function);
        await host.Calls.AddResultAsync(call, stored, file);
        return call.IsOwn ? stored : result;
    }

    /// <summary>Replaces the files among the parts of a result by references. Releases without the log of a conversation would not load them.</summary>
    private async Task<object?> StoreFilesAsync(object? result)
    {
        if (_context is not { Log: not null, Exchange: { } exchange, CancellationToken.IsCancellationRequested: false } || call.IsNested) return result;

        var parts = await ToolResult.ReplaceAsync<DataContent>(result, async file =>
        {
            using var awake = History.KeepAwake(endsByItself: true);
            return await exchange.StoreFileAsync(file);
        });
        return parts is null ? result : ToolResult.Write(parts);
    }

    private async ValueTask<object?> GetResultAsync(CancellationToken cancellationToken)
    {
        var function = invocation.Function;
        if (call.Run.Host is not null && ModelCall.IsUnreadable(call.Content))
        {
            models.Logger.LogWarning(
                "The language model called {Function} with arguments that are not a JSON object. The function does not run, and the model is asked to "
                + "correct them.",
                function.Name);
            return $"Error: nothing was done, since the arguments of this call are not a JSON object. Call {function.Name} again with all its arguments.";
        }

        if (call.Run.Host is not null && _context.Exchange?.ReplacedCalls?.Recall(call.Content, call.Run.Prefix, call.Answer) is { } earlier) return earlier;

        // A refusal is the same each time, and the network itself stores the result of a sub-task. The agents of the framework's
        // BackgroundAgentsProvider outlive its functions, so a replay starts them again, and finds their steps.
        if (function.GetService<RefusedFunction>() is { } refused) return await refused.InvokeAsync(invocation.Arguments, cancellationToken);
        if (function.GetService<NetworkFunction>() is not null) return await RunUnstoredAsync(cancellationToken);

        await new FunctionRules(_context, call).JudgeAsync(invocation);
        if (IsOfBackgroundAgents(function) || !call.Run.IsStored) return await RunUnstoredAsync(cancellationToken);

        var outcome = await RunStepAsync(cancellationToken);
        if (outcome.Result.ValueKind == JsonValueKind.String && outcome.Result.GetString()!.StartsWith(StepReader.FunctionFailed, StringComparison.Ordinal))
            call.Run.NoteFailedCall(call);
        if (_step.StartedAt == 0) return await RecallAsync(outcome, cancellationToken);

        _step.EndedAt = Now();
        if (History.Finder is null) _context.Budget.AddToTimeline(_step);
        return call.IsOwn ? FunctionResult.Read(outcome, call) : _result;
    }

    private async Task<FunctionOutcome> RunStepAsync(CancellationToken cancellationToken)
    {
        var mayRunAgain = MayRunAgain(invocation.Function);
        var step = new NamedStep<JsonElement>(call.Step, () => RunStoredAsync(cancellationToken), isOnce: true)
        {
            MayRunAgain = mayRunAgain, IsProgress = !call.Run.FollowsRejection(call.Answer),
        };
        try
        {
            return FunctionOutcome.Read((JsonElement)(await History.RunAsync(step))!);
        }
        catch (OperationCanceledException) when (_outcome is { } finished && IsCancelled(cancellationToken))
        {
            // The cancellation has arrived while the step was being stored.
            await KeepAsync(FunctionResult.Read(finished, call));
            throw;
        }
    }

    /// <summary>Whether all effects of a function are steps inside it: it has an undo, or is an agent.</summary>
    private static bool MayRunAgain(AIFunction function) => function.GetService<UndoableFunction>() is not null
        || function.UnderlyingMethod?.DeclaringType?.FullName?.StartsWith("Microsoft.Agents.AI.AIAgentExtensions", StringComparison.Ordinal) == true;

    private static bool IsOfBackgroundAgents(AIFunction function) =>
        function.Name.StartsWith("background_agents_", StringComparison.Ordinal)
        && function.UnderlyingMethod?.DeclaringType is { } owner && FrameworkInternals.IsOfFramework(owner);

    private async Task<object?> RecallAsync(FunctionOutcome outcome, CancellationToken cancellationToken)
    {
        call.Amendment = outcome.Amendment;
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
        StepScope.Enter(_context, call);
        return await RunAsync(cancellationToken);
    }

    private async Task<JsonElement> RunStoredAsync(CancellationToken cancellationToken)
    {
        _step.StartedAt = Now();
        await HoldIfParameterIsRenamedAsync();
        var effects = new FunctionEffects(invocation);
        _result = await RunAsync(cancellationToken);
        if (call.IsOwn && _result is DataContent file && _context.Exchange is not null) _result = await _context.Exchange.StoreFileAsync(file);
        var outcome = effects.AddTo(FunctionResult.Write(_result, call)) with { Amendment = call.Amendment };

        // Of calls that overlap, any may have added a tool, and none must run again on a guess.
        if (invocation.FunctionCount > 1 && call.Run.Loop!.AllowConcurrentInvocation) outcome = outcome with { AddsTools = false };

        // The step of a cancelled attempt never returns.
        if (IsCancelled(cancellationToken)) await KeepAsync(FunctionResult.Read(outcome, call));
        else _outcome = outcome;
        return outcome.Write();
    }

    private async Task<object?> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            // The program's own invoker may do the work without calling the function.
            var approved = hook.HasOwnInvoker ? invocation.Function.GetService<ApprovedFunction>() : null;
            var result = await new FunctionRules(_context, call).EnforceAsync(invocation)
                ?? (approved is null ? null : (await approved.AskAsync(invocation.Arguments)).Refusal)
                ?? await hook.RunAsync(invocation, cancellationToken);

            // A team that runs as a function returns a result although a member has failed or sleeps.
            if (call.HasFailedInside) models.ThrowIfFailed();
            return result;
        }
        catch (Exception error) when (!IsCancelled(cancellationToken) && IsForModel(error))
        {
            if (call.HasFailedInside) models.ThrowIfFailed();
            if (error is SubTaskException && _context.Exchange is not null) await _context.Exchange.HaltIfEndedAsync();

            models.Logger.LogWarning(error, "The function {Function} failed. The failure is reported to the language model.", _step.What);
            _step.Failed = true;
            History.ReportFailure(error);

            // Only these exceptions have a text that is written for the caller.
            var hasDetails = error is PermanentTaskException or AgentNetException { Code: Problem.NotAllowed } || call.Run.Loop?.IncludeDetailedErrors == true;
            var details = hasDetails ? error.Message : FindWrongArgument(error);
            return details is null ? StepReader.FunctionFailed : $"{StepReader.FunctionFailed} {details}";
        }
    }

    /// <summary>The exception may be the function's own, so the model gets what the schema says about its arguments instead.</summary>
    private string? FindWrongArgument(Exception error)
    {
        if (error is not (ArgumentException or JsonException or FormatException or InvalidCastException)) return null;

        var arguments = JsonSerializer.SerializeToUtf8Bytes<IDictionary<string, object?>>(invocation.Arguments, ChatInput.Json);
        try
        {
            return new PayloadSchema(invocation.Function.JsonSchema.GetRawText()).FindViolation(arguments) is { } violation
                ? $"Its arguments do not fit its schema: {violation}"
                : null;
        }
        catch (Exception invalid) when (invalid is not OutOfMemoryException)
        {
            // A schema that the program has written by hand may be invalid.
            return null;
        }
    }

    /// <summary>A workflow gives its members a token of its own, which is cancelled later than the calls and questions of the attempt.</summary>
    private bool IsCancelled(CancellationToken ofAgent) => ofAgent.IsCancellationRequested || _context.CancellationToken.IsCancellationRequested;

    private bool IsForModel(Exception error)
    {
        if (TaskHistory.CausesOf(error).Any(cause => cause is OperationCanceledException) && History.MayHaveCancelledCode()) return false;

        var limit = call.Run.Loop?.MaximumConsecutiveErrorsPerRequest ?? UsualErrorLimit;
        return !EndsAttempt(error) && (!models.IsFailureOfAgent(error) || IsToldOfAgent(error))
            && ((call.IsOwn && limit == UsualErrorLimit) || call.Run.CountFailuresBefore(call) < limit);
    }

    /// <summary>Programs of 0.2 expect a model to go on when an agent that is its tool fails. A failure that may pass is retried first.</summary>
    private bool IsToldOfAgent(Exception error) => !_context.Options.HasDefaultsOf("0.3")
        && (error is PermanentTaskException || _context.Attempt > _context.MaxRetries);

    /// <summary>Arguments that have never fitted are a mistake of the model, and not the result of an update.</summary>
    private async Task HoldIfParameterIsRenamedAsync()
    {
        if (FindRenamedParameter() is not { } renamed || History.FindNotes(UnfitNote).Contains(call.Step)) return;
        if (!History.ResumesStep)
        {
            History.AddNote(UnfitNote, call.Step);
            return;
        }

        History.HoldFor(CodeWarnings.FunctionChanged(_step.What, $"it has no argument for the parameter '{renamed}'"));
        await History.HaltIfEndedAsync();
    }

    /// <summary>Returns a parameter that lacks its argument: a required one, or any other if an argument is left over.</summary>
    private string? FindRenamedParameter()
    {
        var (function, arguments) = (invocation.Function, invocation.Arguments);
        var parameters = ApprovalQuestion.ParametersOf(function).ToList();
        return function.JsonSchema.ItemsOf("required").Select(name => name.ToString()).Except(arguments.Keys).FirstOrDefault()
            ?? (arguments.Keys.Except(parameters).Any() ? parameters.Except(arguments.Keys).FirstOrDefault() : null);
    }

    private long Now() => _context.Clock.GetUtcNow().ToUnixTimeMilliseconds();
}
