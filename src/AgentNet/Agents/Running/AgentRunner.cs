using System.Text;
using AgentNet.Audit;
using AgentNet.Contexts;
using AgentNet.Definitions;
using AgentNet.Exchanges;
using AgentNet.History;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.ModelSteps;
using AgentNet.Running;
using AgentNet.Signals;
using AgentNet.State;
using AgentNet.Steps;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Telemetry;
using AgentNet.Tenants;

namespace AgentNet.Agents;

/// <summary>Runs one attempt at a task, and adds its result to the memory of a conversation.</summary>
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

    private static readonly TimeSpan MemoryTimeout = TimeSpan.FromSeconds(2);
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
    private TaskHistories Histories => field ??= GetService<TaskHistories>();

    private ExchangeServices Exchanges => field ??= GetService<ExchangeServices>();

    private ConversationLog Log => field ??= GetService<ConversationLog>();

    private MessageReceiver Receiver => field ??= GetService<MessageReceiver>();

    private MarkKeeper Marks => field ??= new MarkKeeper(tasks, regions, _payloads);

    private FailureStore Failures => field ??= GetService<FailureStore>();

    /// <summary>The version of the program, which each attempt records.</summary>
    internal string Version => options.Version;

    internal bool Offers(RunAttempt run) =>
        catalog.Find(run.AgentId) is { } agent && (agent.Find(run.Task.Capability) is not null || DurableMessage.IsForHandler(run.Task));

    internal bool IsInRegionOf(RunAttempt run) => run.Task.Region == "" || run.Task.Region == options.Region;

    public async Task<AttemptResult> RunAsync(
        RunAttempt run, IReadOnlyList<ConversationTurn> history, IActorRef attempts, CancellationToken cancellationToken)
    {
        using var tenant = Tenant.UseFor(TenantId.TenantOf(run.Task.Id), new Work(run.Task, run.Origin, options.Tasks.PassOrigin));
        var mark = UntrustedMark.Current = Marks.Create(run);
        var result = new AttemptResult { Attempt = run.Attempt, AgentId = run.AgentId, StartedAt = Now(), Version = Version, Route = run.Route };
        result.IsOfUndo = run.Undo is { HasBegun: true };
        var timeout = TimeSpan.FromMilliseconds(TaskRequestRules.TimeoutOf(run.Task, options.Tasks, result.IsOfUndo));
        using var time = new AttemptTimeout(run.Task.Id, timeout, tasks, clock, cancellationToken);
        TaskHistory? taskHistory = null;
        var serverChanged = Histories.Store.ServerChanged;
        var span = Tracing.StartAttempt(run.Task, run.AgentId, options.Name, run.Number);
        using var scope = BeginScope(logger, run.Task.Id, run.AgentId);
        var started = clock.GetTimestamp();
        metrics.AttemptStarted();
        try
        {
            var capability = DurableMessage.IsForHandler(run.Task) ? null : catalog.Find(run.AgentId)?.Find(run.Task.Capability)
                ?? throw new PermanentTaskException("unknown-capability", $"{run.AgentId} does not offer '{run.Task.Capability}'.");

            // An opening must first check that its conversation was not deleted, which the mark would bring back.
            if (!ChatInput.IsOpening(run.Task.Input)) await Marks.BeginAsync(run, time.End);
            if (capability is { IsUntrusted: true }) await mark.AddAsync(UntrustedSources.Of([capability.Name]), time.End);
            taskHistory = await OpenHistoryAsync(run, capability, time);

            // An agent that ignores the token goes on, but its attempt ends in time.
            var output = capability is null
                ? new ValueTask<Payload>(Receiver.ReceiveDurableAsync(run, time.End))
                : InvokeAsync(run, capability, history, attempts, taskHistory, time.End);
            result.Output = output.IsCompleted ? await output : await output.AsTask().WaitAsync(time.End);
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
            if (!cancellationToken.IsCancellationRequested && !result.Declined && result.RetryAfter == 0)
            {
                // Only unexpected exceptions need a stack trace.
                logger.LogWarning(
                    result.Problem.Code == Problem.AgentError ? error : null,
                    "{AgentId} failed at task {TaskId} ({Code}): {Message}", run.AgentId, run.Task.Id, result.Problem.Code, result.Problem.Message);

                // The stack of a timeout would show only this method.
                if (options.Tasks.RecordSteps && !isTimeout) await Failures.TryAddAsync(run, error);
            }
        }

        if (taskHistory is not null) await FinishUndosAsync(taskHistory, result, cancellationToken);
        result.EndedAt = Now();
        var outcome = result.Sleeps ? result.Problem?.Code ?? "sleeps"
            : result.Declined || result.RetryAfter > 0 ? result.Problem.Code
            : AgentNetMetrics.NameOf(cancellationToken.IsCancellationRequested ? TaskState.Cancelled : result.Outcome);
        metrics.AttemptEnded(run, outcome, clock.GetElapsedTime(started));
        span.End(outcome, result.Problem);
        return result;
    }

    /// <summary>Hands over the attempts that wait for a person or a sleeping sub-task, since this node is stopping.</summary>
    internal void BeginLeaving() => Histories.BeginLeaving();

    private async ValueTask<Payload> InvokeAsync(
        RunAttempt run,
        CapabilityMethod capability,
        IReadOnlyList<ConversationTurn> history,
        IActorRef attempts,
        TaskHistory? taskHistory,
        CancellationToken cancellationToken)
    {
        // A method whose work is undone is replayed with the history and the conversation that it had.
        var undos = taskHistory?.Undoer;
        if (undos is not null) (taskHistory, history) = (undos.Finder.History, [.. history.TakeWhile(turn => turn.TaskId != run.Task.Id)]);

        // An earlier attempt has answered this turn, and its node died before it could report the result.
        if (history.FirstOrDefault(turn => turn.TaskId == run.Task.Id) is { } answered) return await ResultOfAsync(run, answered, cancellationToken);

        var memory = new AgentMemory(run.AgentId, regions, _payloads);
        var reports = new AttemptReports(
            progress => attempts.Tell(new Attempts.Progressed(run.Attempt.TaskId, progress)),
            part => attempts.Tell(new Attempts.PartMade(run.Attempt.TaskId, part)));
        var context = new TaskContext(run, history, reports, tasks, _payloads, memory, messages, state, audit, cancellationToken)
        {
            Signals = signals, TaskHistory = taskHistory!, Method = capability, Clock = clock, Version = _version, Services = Histories.Provider,
            Logger = logger,
        };
        TaskContext.Current = context;
        StrayExceptions.Catch();
        if (history.LastOrDefault()?.Session is { } session) context.Session = JsonElement.Parse((await _payloads.ReadAsync(session, cancellationToken)).Span);

        await using var scope = scopes.CreateAsyncScope();
        var input = taskHistory?.Round?.Input.Memory ?? await tasks.Inputs.ReadAsync(run.Task, cancellationToken);
        var sent = ChatInput.Is(run.Task.Input) && taskHistory?.Round is null ? ChatInput.Read(input) : null;
        if (sent is not null) input = sent.ToInput(capability.InputSchema.Text);
        var opening = sent?.Opening is null ? null : await ReadOpeningAsync(run, sent.Opening, cancellationToken);
        if (opening is not null) await Marks.BeginAsync(run, cancellationToken);
        await using var exchange = context.Exchange = await OpenExchangeAsync(context, run.Attempt.Token, sent, input, reports);
        if (sent?.Opening is { IsInstruction: true }) exchange!.Instruction = opening;
        if (taskHistory is { MayHaveRunBefore: true } && capability.FindInputProblem(input) is { } problem) await taskHistory.HoldIfBegunAsync(problem);

        if (undos is not null) return await UndoAsync(undos, context, () => TaskModels.WatchAsync(context, RunMethodAsync));

        byte[] output;
        try
        {
            output = await (taskHistory?.RunMethodAsync(WatchAsync) ?? WatchAsync());
            context.HasCompleted = true;
        }
        finally
        {
            context.HasEnded = true;
        }

        if (exchange is not null) await exchange.FinishAsync(output);

        // The method of an agent with a model returns a text, which is the JSON that the caller has asked for.
        if (sent?.ResultSchema is not null && capability.Files is not null) output = Encoding.UTF8.GetBytes(ChatInput.TextOf(output));
        return AgentId.IsConversation(run.AgentId)
            ? await RememberAsync(run, context, input, output, cancellationToken)
            : await _payloads.SaveAsync(run.Task.Id, output, cancellationToken: cancellationToken);

        Task<byte[]> WatchAsync() => KeyedRuns.WatchAsync(context, () => TaskModels.WatchAsync(context, RunMethodAsync));

        Task<byte[]> RunMethodAsync() => sent?.Opening is { IsInstruction: false }
            ? Task.FromResult(JsonSerializer.SerializeToUtf8Bytes(opening, AgentJson.Options))
            : capability.InvokeAsync(scope.ServiceProvider, input, context, cancellationToken);
    }

    private async Task<string> ReadOpeningAsync(RunAttempt run, Opening opening, CancellationToken cancellationToken) =>
        await Retry.WhileUnavailableAsync(() => Exchanges.Store.FindOpeningAsync(run.AgentId, opening, cancellationToken), cancellationToken)
        ?? throw new PermanentTaskException("thread-deleted", "The thread was deleted before this message had its turn, so nothing was written.");

    private async ValueTask<ExchangeWriter?> OpenExchangeAsync(
        TaskContext context, Token attempt, ChatInput? sent, ReadOnlyMemory<byte> input, AttemptReports reports)
    {
        var isConversation = AgentId.IsConversation(context.AgentId);
        if (!ChatInput.Is(context.Request.Input) && !(isConversation && context.Method.Files is not null)) return null;

        // A conversation exists once its journal has an entry, and an exchange that is stopped or waits adds none.
        if (isConversation && context.History.Count == 0 && !await context.Memory.GetAsync<bool>(BegunKey, context.CancellationToken))
            await context.Memory.SetAsync(BegunKey, true, context.CancellationToken);

        var publish = sent is null ? null : reports.Part;
        return await ExchangeWriter.OpenAsync(
            Exchanges, context.TaskId, attempt, sent ?? ChatInput.Of(ChatInput.TextOf(input)), publish, context.CancellationToken);
    }

    /// <summary>Adds the turn to the conversation's memory, on whatever node that is now, and returns the stored answer.</summary>
    private async Task<Payload> RememberAsync(
        RunAttempt run, TaskContext context, ReadOnlyMemory<byte> input, byte[] output, CancellationToken cancellationToken)
    {
        var serverChanged = Histories.Store.ServerChanged;
        var turn = new ConversationTurn { TaskId = run.Task.Id, Capability = run.Task.Capability, Version = Version, Rollout = run.Route?.Rollout ?? 0 };

        // Stored with the conversation, which is kept longer than the task.
        (turn.Input, turn.Output, turn.Messages) = context.Log is { } log
            ? await Retry.WhileUnavailableAsync(
                () => Log.SaveAsync(run.AgentId, context.Exchange!.Info.Number, input, output, log.Added, cancellationToken), cancellationToken)
            : (await SaveAsync(input), await SaveAsync(output), null);
        turn.LogLength = (context.History is [.., var last] ? last.LogLength : 0) + (context.Log?.Added.Count ?? 0);
        turn.IsRewound = context.IsRewound;
        if (turn.LogLength > 0 || turn.IsRewound) turn.EarlierTurns = context.History.Count;

        // An opening stores no session, so the next turn must read the transcript from where the one before has stopped.
        if (context.Exchange is { Input.Opening: null, Positions: { } positions })
        {
            turn.LastPosition = positions.Last;
            turn.OpenPositions.Add(positions.Open);
        }

        if (context.Session is { } session) turn.Session = await SaveAsync(JsonSerializer.SerializeToUtf8Bytes(session));
        context.Log?.Keep(turn);
        for (var isRepeated = false; ; isRepeated = true)
        {
            if (isRepeated || serverChanged.IsCancellationRequested) await CheckStoredAsync(run.AgentId, turn, serverChanged, cancellationToken);

            var message = new RememberTurn { AgentId = run.AgentId, Turn = turn };
            if (await regions.RegionOf(run.AgentId).AskOrNullAsync<ConversationTurn>(message, MemoryTimeout, cancellationToken) is { } remembered)
                return await ResultOfAsync(run, remembered, cancellationToken, known: remembered.Equals(turn) ? output : null);

            logger.LogWarning("{AgentId} did not answer, it may be moving. Trying again.", run.AgentId);
        }

        ValueTask<Payload> SaveAsync(ReadOnlyMemory<byte> content) => _payloads.SaveMemoryAsync(run.AgentId, content, cancellationToken);
    }

    /// <summary>Throws if a failover has lost content of a turn, which would make all later turns fail.</summary>
    private async Task CheckStoredAsync(string conversation, ConversationTurn turn, CancellationToken serverChanged, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var payload in (Payload?[])[turn.Input, turn.Output, turn.Messages, turn.Session])
                await Retry.WhileUnavailableAsync(() => Log.ReadAsync(conversation, payload, cancellationToken), cancellationToken);
        }
        catch (PermanentTaskException) when (!serverChanged.IsCancellationRequested)
        {
            // The conversation was forgotten, and the attempt is about to be cancelled.
        }
    }

    /// <summary>Clients cannot read the log, so the task gets a copy of an answer that is there.</summary>
    private async ValueTask<Payload> ResultOfAsync(RunAttempt run, ConversationTurn turn, CancellationToken cancellationToken, byte[]? known = null)
    {
        if (!ConversationLog.IsDelta(turn.Output)) return turn.Output;

        var output = known is null
            ? await Retry.WhileUnavailableAsync(() => Log.ReadAsync(run.AgentId, turn.Output, cancellationToken), cancellationToken)
            : known;
        return await _payloads.SaveAsync(run.Task.Id, output, cancellationToken: cancellationToken);
    }

    private T GetService<T>()
        where T : notnull
    {
        using var scope = scopes.CreateScope();
        return scope.ServiceProvider.GetRequiredService<T>();
    }

    private long Now() => clock.GetUtcNow().ToUnixTimeMilliseconds();
}
