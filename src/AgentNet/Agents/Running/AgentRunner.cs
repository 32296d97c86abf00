using System.Text;
using AgentNet.Agents.Contexts;
using AgentNet.Agents.Running;
using AgentNet.Audit;
using AgentNet.Common.Tenants;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Undo;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Signals;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Callers;
using AgentNet.Telemetry;
using AgentNet.Tenants;

namespace AgentNet.Agents;

/// <summary>Runs one attempt at a task.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class AgentRunner(
    AgentCatalog catalog,
    AgentRegions regions,
    TaskClient tasks,
    MessageClient messages,
    SharedState state,
    SignalClient signals,
    PayloadStore payloads,
    AgentNetOptions options,
    AgentNetMetrics metrics,
    AuditLog audit,
    IServiceScopeFactory scopes,
    TimeProvider clock,
    ILogger<AgentRunner> logger)
{
    /// <summary>The first value that a conversation remembers.</summary>
    internal const string BegunKey = "agentnet.begun";

    private static readonly Func<ILogger, string, string, IDisposable?> BeginScope = LoggerMessage.DefineScope<string, string>("{TaskId} {AgentId}");

    private readonly PayloadStore _payloads = payloads.Patient;
    private readonly string _version = $"{options.Service} {options.Version}";

    public AgentRunner(
        AgentCatalog catalog, AgentRegions regions, TaskClient tasks, MessageClient messages, SharedState state, SignalClient signals, PayloadStore payloads,
        AgentNetOptions options, AgentNetMetrics metrics, AuditLog audit, IServiceScopeFactory scopes, ILogger<AgentRunner> logger)
        : this(catalog, regions, tasks, messages, state, signals, payloads, options, metrics, audit, scopes, TimeProvider.System, logger)
    {
    }

    // The constructor is public, and cannot take these services.
    private TaskHistories Histories => field ??= scopes.GetService<TaskHistories>();

    private IAttemptMiddleware Middleware => field ??= scopes.GetService<IAttemptMiddleware>();

    private MessageReceiver Receiver => field ??= scopes.GetService<MessageReceiver>();

    private CallerContexts Callers => field ??= scopes.GetService<CallerContexts>();

    private MarkKeeper Marks => field ??= new MarkKeeper(tasks, regions, _payloads);

    private FailureStore Failures => field ??= scopes.GetService<FailureStore>();

    /// <summary>The version of the program, which each attempt records.</summary>
    internal string Version => options.Version;

    /// <summary>Set by <see cref="Attempts"/>, which a test network does not have.</summary>
    internal string Node { get; set; } = "";

    internal bool Offers(RunAttempt run) =>
        catalog.Find(run.AgentId) is { } agent && (agent.Find(run.Task.Capability) is not null || DurableMessage.IsForHandler(run.Task));

    internal bool IsInRegionOf(RunAttempt run) => run.Task.Region == "" || run.Task.Region == options.Region;

    public async Task<AttemptResult> RunAsync(
        RunAttempt run, IReadOnlyList<ConversationTurn> history, IActorRef attempts, CancellationToken cancellationToken)
    {
        var caller = EnterCaller(run);
        using var tenant = UseTenant(run, options);
        UntrustedMark.Current = Marks.Create(run);
        var result = new AttemptResult { Attempt = run.Attempt, AgentId = run.AgentId, StartedAt = Now(), Version = Version, Route = run.Route };
        result.IsOfUndo = run.Undo is { HasBegun: true };
        var timeout = TimeSpan.FromMilliseconds(TaskRequestRules.TimeoutOf(run.Task, options.Tasks, result.IsOfUndo));
        using var time = new AttemptTimeout(run.Task.Id, timeout, tasks, clock, cancellationToken);
        TaskHistory? taskHistory = null;
        Task<Payload>? running = null;
        var reports = ReportsTo(attempts, run);
        var serverChanged = Histories.Store.ServerChanged;
        var span = Tracing.StartAttempt(run.Task, run.AgentId, options.Name, run.Number);
        using var scope = BeginScope(logger, run.Task.Id, run.AgentId);
        var started = clock.GetTimestamp();
        metrics.AttemptStarted();
        try
        {
            var capability = DurableMessage.IsForHandler(run.Task) ? null : catalog.Find(run.AgentId)?.Find(run.Task.Capability)
                ?? throw new PermanentTaskException("unknown-capability", $"{run.AgentId} does not offer '{run.Task.Capability}'.");

            taskHistory = await OpenHistoryAsync(run, capability, time);
            using var asBegun = taskHistory?.Options is { } kept && kept != options ? UseTenant(run, kept) : null;

            // An agent that ignores the token goes on, but its attempt ends in time.
            var output = capability is null ? HandleAsync(run, reports, time.End)
                : run.Task.TakesBack && !result.IsOfUndo ? BeginTakingBackAsync(result, time.End)
                : InvokeAsync(run, capability, history, reports, taskHistory, caller, time.End);
            result.Output = output.IsCompleted ? await output : await (running = output.AsTask()).WaitAsync(time.End);
            result.Outcome = TaskState.Completed;
        }
        catch (Exception) when (taskHistory?.Pause is { } pause)
        {
            result.MergeFrom(pause.Result);
            result.MayLeaveMemory = result.Sleeps && tasks.Format.IsInUse(Feature.SleepingTrees);
            result.RetryAfter = Math.Max(1, (long)(pause.Until - clock.GetUtcNow()).TotalMilliseconds);
        }
        catch (Exception) when (taskHistory is { Undos.IsStopped: true } or { HasTaskEnded: true })
        {
            result.Outcome = TaskState.Cancelled;
            result.Problem = new Problem("cancelled", "The attempt has stopped, since its task has ended or is undone.");
        }
        catch (Exception caught)
        {
            // A method that has failed may have waited for its steps until the timeout.
            var error = taskHistory?.End.Failure ?? caught;
            if (LostWrites.MayHaveCaused(error, serverChanged))
                error = new TaskPostponedException(TimeSpan.Zero, "The database has lost writes. The task continues from what is stored.");
            var isTimeout = error is OperationCanceledException && time.End.IsCancellationRequested && !cancellationToken.IsCancellationRequested;
            result.Outcome = isTimeout ? TaskState.TimedOut : TaskState.Failed;
            result.Problem = isTimeout ? new Problem("timed-out", $"The attempt took longer than {timeout}.") : Problem.Of(error);
            result.Permanent = error is PermanentTaskException || result.Problem.Code is Problem.TooDeep or Problem.NotAllowed or Problem.CapReached;
            result.Permanent |= taskHistory?.End.IsFailureFinal == true;
            if (!isTimeout) result.FinishedWork = taskHistory?.CountFinishedWork() ?? 0;
            result.Declined = error is TaskDeclinedException;
            if (error is TaskPostponedException postponed) result.RetryAfter = Math.Max(1, (long)postponed.Delay.TotalMilliseconds);
            result.ModelWait = (error as TaskPostponedException)?.ModelWait;

            // The coordinator may refuse an attempt of a cancelled task before its token is cancelled.
            var isUnwanted = cancellationToken.IsCancellationRequested || result.Problem.Code == "attempt-outdated";
            if (!isUnwanted && !result.Declined && result.RetryAfter == 0)
            {
                // Only unexpected exceptions need a stack trace.
                logger.LogWarning(
                    result.Problem.Code == Problem.AgentError ? error : null,
                    "{AgentId} failed at task {TaskId} ({Code}): {Message} (user {Person})",
                    run.AgentId, run.Task.Id, result.Problem.Code, result.Problem.Message, Tenant.LoggedPerson);

                // The stack of a timeout would show only this method.
                if (options.Tasks.RecordSteps && !isTimeout) await Failures.TryAddAsync(run, error);
            }
        }

        if (taskHistory is not null) await FinishUndosAsync(taskHistory, result, running, cancellationToken);
        if (reports.Steps.Take() is { } steps) attempts.Tell(new Attempts.StepsLeft(run.Attempt.TaskId, steps));
        result.EndedAt = Now();
        var outcome = result.Sleeps ? result.Problem?.Code ?? "sleeps"
            : result.Declined || result.RetryAfter > 0 ? result.Problem.Code
            : AgentNetMetrics.NameOf(cancellationToken.IsCancellationRequested ? TaskState.Cancelled : result.Outcome);
        metrics.AttemptEnded(run, outcome, clock.GetElapsedTime(started));
        span.End(outcome, result.Problem);
        return result;
    }

    /// <summary>Hands over the attempts that wait for a person or a sleeping sub-task, since this node is stopping.</summary>
    internal void BeginLeaving(TimeSpan timeUsed) => Histories.BeginLeaving(timeUsed);

    private static IDisposable UseTenant(RunAttempt run, AgentNetOptions options) =>
        Tenant.UseFor(TenantId.TenantOf(run.Task.Id), new Work(run.Task, run.Origin, options.Tasks.PassOrigin));

    /// <summary>Gives the attempt the ambient values of the code that waits for its task on this node, if there is any.</summary>
    private WaitingCaller? EnterCaller(RunAttempt run)
    {
        if (run.Task.CallerNode == "" || Callers.Waiting.GetValueOrDefault(run.Task.Id) is not { } caller) return null;

        var observer = WaitObserver.Current;
        if (caller.Flow is { } flow) ExecutionContext.Restore(flow);
        WaitObserver.Current = observer;
        return caller;
    }

    /// <summary>The code of the handler belongs to this task, so rules, budgets and caps apply to it.</summary>
    private async ValueTask<Payload> HandleAsync(RunAttempt run, AttemptReports reports, CancellationToken cancellationToken)
    {
        await Marks.BeginAsync(run, cancellationToken);
        var context = CreateContext(run, [], reports, capability: null, taskHistory: null, cancellationToken);
        AgentContext.Ambient = context;
        try
        {
            return await Receiver.ReceiveDurableAsync(run, cancellationToken);
        }
        finally
        {
            context.HasEnded = true;
        }
    }

    private async ValueTask<Payload> InvokeAsync(
        RunAttempt run,
        CapabilityMethod capability,
        IReadOnlyList<ConversationTurn> history,
        AttemptReports reports,
        TaskHistory? taskHistory,
        WaitingCaller? caller,
        CancellationToken cancellationToken)
    {
        // A method whose work is undone is replayed with the history that it had.
        var undos = taskHistory?.Undoer;
        if (undos is not null) taskHistory = undos.Finder.History;

        var context = CreateContext(run, history, reports, capability, taskHistory, cancellationToken);
        AgentContext.Ambient = context;
        StrayExceptions.Catch();
        if (taskHistory is { MayHaveRunBefore: true, DryRun: null }) context.Budget.RepeatReports();

        await using var scope = scopes.CreateAsyncScope();
        context.WaitingCaller = caller;
        if (caller is null && run.Task.Caller is not null) (await Callers.LoadAsync(run.Task, scope.ServiceProvider, cancellationToken))?.Invoke();

        var invocation = new MethodInvocation(run, capability, context, reports)
        {
            Input = taskHistory?.Round?.Input.Memory ?? await tasks.Inputs.ReadAsync(run.Task, cancellationToken),
            Method = input => capability.InvokeAsync(scope.ServiceProvider, input, context, cancellationToken),
            IsUndoing = undos is not null,
        };
        return await Middleware.InvokeAsync(invocation, () => RunMethodAsync(invocation, taskHistory, undos));
    }

    private async Task<byte[]?> RunMethodAsync(MethodInvocation invocation, TaskHistory? history, UndoRunner? undos)
    {
        var (capability, context) = (invocation.Capability, invocation.Context);
        await Marks.BeginAsync(invocation.Run, context.CancellationToken);
        if (capability.IsUntrusted) await context.MarkUntrustedAsync(capability.Name);
        if (history is { MayHaveRunBefore: true } && capability.FindInputProblem(invocation.Input) is { } problem) await history.HoldIfBegunAsync(problem);

        try
        {
            if (undos is not null)
            {
                await undos.Finder.RunAsync(CallAsync);
                await undos.RunAsync(invocation.UndoObserver);
                return null;
            }

            var output = await (history?.RunMethodAsync(CallAsync) ?? CallAsync());
            context.HasCompleted = true;
            return output;
        }
        finally
        {
            context.HasEnded = true;
        }

        Task<byte[]> CallAsync() => invocation.Method(invocation.Input);
    }

    private AttemptReports ReportsTo(IActorRef attempts, RunAttempt run) => new(
        progress => attempts.Tell(new Attempts.Progressed(run.Attempt.TaskId, progress)),
        part => attempts.Tell(new Attempts.PartMade(run.Attempt.TaskId, part)))
    {
        Node = (Node, Version),
    };

    private TaskContext CreateContext(
        RunAttempt run, IReadOnlyList<ConversationTurn> history, AttemptReports reports, CapabilityMethod? capability, TaskHistory? taskHistory,
        CancellationToken cancellationToken) =>
        new(run, history, reports, tasks, _payloads, new AgentMemory(run.AgentId, regions, _payloads), messages, state, audit, cancellationToken)
        {
            Signals = signals, TaskHistory = taskHistory!, Method = capability, Clock = clock, Version = _version, Services = Histories.Provider,
            Logger = logger,
        };

    private long Now() => clock.GetUtcNow().ToUnixTimeMilliseconds();
}
