using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Traces;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Tasks.Callers;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>The last layer of a tool call. It enforces the verdict, asks for approvals, runs the function, and tells the model if that fails.</summary>
internal sealed class GuardedFunction(TaskModels models, ModelCall call, FunctionInvocationContext invocation, FunctionHook hook)
{
    // The default of FunctionInvokingChatClient. A hosted agent that keeps it has no limit, since the LoopGuard ends its loops.
    private const int UsualErrorLimit = 3;

    private readonly TaskContext _context = models.Context;

    /// <summary>Whether the function has thrown, and the model was told so.</summary>
    public bool HasFailed { get; private set; }

    private TaskHistory History => _context.TaskHistory;

    public static bool EndsAttempt(Exception error) =>
        error is TaskSleepsException or TaskPostponedException
            or PermanentTaskException { Code: "signal-mismatch" or UnrecordedCalls.Unsupported or CallerContexts.NotCarried };

    public async Task<object?> InvokeAsync(CancellationToken cancellationToken)
    {
        try
        {
            RefuseLostUndo();
            RuledFunction.NoteJudged(invocation.Function);

            // The program's own invoker may do the work without calling the function.
            var asksFirst = hook.HasOwnInvoker || History.DryRun is not null || _context.WaitingCaller is not null;
            var approved = asksFirst ? invocation.Function.GetService<ApprovedFunction>() : null;
            var result = await new FunctionRules(_context, call).EnforceAsync(invocation)
                ?? await ApplyApprovalAsync()
                ?? (approved is null ? null : (await approved.AskAsync(FittedFunction.Unwrap(invocation).Arguments)).Refusal)
                ?? await RunAsync(cancellationToken);

            // A team that runs as a function returns a result although a member has failed or sleeps.
            if (call.HasFailedInside) models.ThrowIfFailed();
            return result;
        }
        catch (Exception error) when (!IsCancelled(cancellationToken) && IsForModel(error))
        {
            if (call.HasFailedInside) models.ThrowIfFailed();
            if (error is SubTaskException) await _context.Turn.HaltIfEndedAsync();

            models.Logger.LogWarning(
                error, "The function {Function} failed. The failure is reported to the language model. (task {TaskId}, user {Person})",
                invocation.Function.Name, Tenant.LoggedTask, Tenant.LoggedPerson);
            HasFailed = true;
            _context.WaitingCaller?.ToolFailures[call.Content.CallId] = error;
            GenAISpans.CurrentTool?.NoteFailure(error);
            History.ReportFailure(error);

            // Only these exceptions have a text that is written for the caller.
            var hasDetails = error is PermanentTaskException or AgentNetException { Code: Problem.NotAllowed } || call.Run.Loop?.IncludeDetailedErrors == true;
            var details = hasDetails ? error.Message : FindWrongArgument(error);
            if (_context.Turn.Sent?.Caller is not null) return StepReader.FailedAsLocal + (details is null ? "" : $" Exception: {details}");
            return details is null ? StepReader.FunctionFailed : $"{StepReader.FunctionFailed} {details}";
        }
    }

    /// <summary>A dry run enters only a function whose effects are all operations, at which it stops.</summary>
    private async ValueTask<object?> RunAsync(CancellationToken cancellationToken)
    {
        var function = invocation.Function;
        if (History.DryRun is not null
            && (hook.HasOwnInvoker || !(StoredFunction.MayRunAgain(function) || function.GetService<NetworkFunction>() is not null)))
            await History.HaltIfDryAsync(History.CurrentStep?.Begun.Name == call.Step ? null : $"the function '{function.Name}'");
        return _context.WaitingCaller is { } caller && History.Finder is null
            ? await caller.RunToolAsync(stop => hook.RunAsync(invocation, stop), cancellationToken)
            : await hook.RunAsync(invocation, cancellationToken);
    }

    /// <summary>
    /// Binds a function that does not ask by itself to its approval: that of a rule, of the framework, or of a guard that an update
    /// has removed. Returns the result for the model if the call may not run.
    /// </summary>
    private async ValueTask<string?> ApplyApprovalAsync()
    {
        if (invocation.Function.GetService<ApprovedFunction>() is not null) return null;
        if (!call.IsApproved && await EarlierApprovals.FindDenialAsync(_context, call) is { } denial) return denial;
        if (!call.IsApproved) return null;

        var (function, arguments) = FittedFunction.Unwrap(invocation);
        var (refusal, approved) = await new FunctionRules(_context, call).ConfirmAsync(function, arguments);
        if (approved != arguments) invocation.Arguments = approved;
        return refusal;
    }

    /// <summary>The exception may be the function's own, so the model gets what the schema says about its arguments instead.</summary>
    private string? FindWrongArgument(Exception error)
    {
        if (error is not (ArgumentException or JsonException or FormatException or InvalidCastException)) return null;

        var ofModel = invocation.Arguments.Where(argument => argument.Value is not TaskContext).ToDictionary();
        var arguments = JsonSerializer.SerializeToUtf8Bytes(ofModel, ChatInput.Json);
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
    public bool IsCancelled(CancellationToken ofAgent) => ofAgent.IsCancellationRequested || _context.CancellationToken.IsCancellationRequested;

    private bool IsForModel(Exception error)
    {
        if (TaskHistory.CausesOf(error).Any(cause => cause is OperationCanceledException) && History.MayHaveCancelledCode()) return false;

        var limit = call.Run.Loop?.MaximumConsecutiveErrorsPerRequest ?? UsualErrorLimit;
        return !EndsAttempt(error) && (!models.IsFailureOfAgent(error) || IsToldOfAgent(error))
            && ((call.Policy.LeadsCalls && limit == UsualErrorLimit) || call.Run.CountFailuresBefore(call) < limit);
    }

    /// <summary>Programs of 0.2 expect a model to go on when an agent that is its tool fails. A failure that may pass is retried first.</summary>
    private bool IsToldOfAgent(Exception error) => !_context.Options.Has(Change.InnerAgentFailsTask)
        && (error is PermanentTaskException || _context.Attempt > _context.MaxRetries);

    /// <summary>Fails the task if the undo would be lost. Before 0.4, only the function fails, and its model goes on.</summary>
    private void RefuseLostUndo()
    {
        if (invocation.Function.GetService<UndoableFunction>() is null || History.FindStepWithoutUndos() is not { } step) return;
        if (!_context.Options.Has(Change.UnsupportedWiringFails)) return;

        throw new PermanentTaskException(
            UnrecordedCalls.Unsupported,
            $"The function {invocation.Function.Name} has an undo, which does not work inside '{step.Begun.Name}', since a replay skips that. "
            + "Add its agent with AddAgent, and run it here as a keyed AIAgent.");
    }
}
