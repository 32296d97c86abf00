using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks.Callers;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.AI.Runs;

/// <summary>
/// One call of an agent from C# outside of a task, which is a client of the chat like those over HTTP. It sends a message,
/// answers an approval or attaches to a run, and returns the answer until that ends or pauses.
/// </summary>
internal abstract class CallerRun(CallerRunServices services, AgentCall call)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(15);

    private Tenant _tenant = Tenant.Current;
    private string? _storedId;
    private SubmittedTask? _sent;
    private volatile bool _stopsTask;

    public RunAnswer Answer { get; } = new(call.Agent, call.IsStreamed);

    protected CallerRunServices Services => services;

    protected AgentCall Call => call;

    protected TranscriptUpdates? Transcript { get; private set; }

    /// <summary>Null if the attempts get only what is stored.</summary>
    protected WaitingCaller? Lender { get; set; }

    /// <summary>The longest time that the caller waits for a model that is down.</summary>
    protected virtual TimeSpan OutageTimeout => Timeout.InfiniteTimeSpan;

    public virtual async Task<AgentResponse> GetAsync(CancellationToken cancellationToken)
    {
        List<AgentResponseUpdate> updates = [];
        await foreach (var update in StreamAsync(cancellationToken).ConfigureAwait(false)) updates.Add(update);

        var response = updates.ToAgentResponse();
        response.ContinuationToken = response.AsChatResponse().ContinuationToken = updates[^1].ContinuationToken;
        if (response.Messages is [.., { Contents.Count: 0 } empty]) response.Messages.Remove(empty);
        return response;
    }

    public async IAsyncEnumerable<AgentResponseUpdate> StreamAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var left = new CancellationTokenSource();
        using var button = cancellationToken.Register(StopTools);
        var running = Task.Run(() => RunAsync(left.Token), CancellationToken.None);
        try
        {
            await foreach (var update in Answer.Pipe.ReadAsync(cancellationToken).ConfigureAwait(false)) yield return update;
            await running.ConfigureAwait(false);
        }
        finally
        {
            StopTools();
            Lender?.HasLeft = true;
            Answer.Pipe.Abandon();
            await left.CancelAsync().ConfigureAwait(false);

            // The caller's services must outlive the tools and undos that use them.
            await LeaveAsync(running).WaitAsync(StopTimeout, TimeProvider.System, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Withdraw();
        }
    }

    /// <summary>Returns the new task, and what identifies its session.</summary>
    /// <param name="input">The messages and options.</param>
    /// <param name="request">The hash of those.</param>
    protected abstract Task<(NewExchange Exchange, object? Session)> CreateExchangeAsync(ChatInput input, string request, CancellationToken stop);

    /// <summary>Called when the id of the message's task is known.</summary>
    protected virtual void NoteSubmitted(string taskId)
    {
    }

    protected virtual List<AgentResponseUpdate>? ApprovalsOf(RunOutcome outcome) => null;

    /// <summary>Updates the session of the caller.</summary>
    /// <param name="outcome">Null if the run has failed or was stopped.</param>
    protected abstract Task EndAsync(string taskId, RunOutcome? outcome);

    private static AgentNetException StillWaits(string taskId) => new(
        "run-waits",
        $"The run '{taskId}' waits, for example for an approval, and continues by itself. A typed answer cannot say so. Set AllowBackgroundResponses "
        + "to true to get a continuation token, or to false to wait.");

    private async Task RunAsync(CancellationToken stop)
    {
        try
        {
            await (RequestUser.Current?.Known ?? Task.CompletedTask).WaitAsync(stop);
            _tenant = Tenant.OfRequest;
            using var scope = _tenant.Resume();
            if (_tenant.Obstacle is { } obstacle) throw new AgentNetException(obstacle);

            SessionNote.Claim(call.Session, _tenant);
            await services.WaitForNodeAsync(stop);
            var task = await BeginAsync(stop);
            while (!await TryFollowAsync(task, stop)) task = await SubmitAsync(stop);
        }
        finally
        {
            Answer.Pipe.Complete();
        }
    }

    private async Task<TaskRequest> BeginAsync(CancellationToken stop)
    {
        if (call.ReadToken() is { } attached)
        {
            Answer.Begin(attached);
            return (await services.Submitter.FollowRetriesAsync(await services.Submitter.GetAsync(attached.TaskId, call.Capability, stop), stop)).Request;
        }

        var answers = CallerApprovals.FindAnswers(call.NewMessages);
        var continued = answers is [.., var last] && !call.HasNewText ? await services.Submitter.GetAsync(last.Position.TaskId, call.Capability, stop) : null;
        if (continued is not null) Announce(answers[^1].Position with { Question = null });
        foreach (var (position, answer) in answers) await services.Submitter.AnswerAsync(position.Question!, answer, stop);
        if (continued is null) return await SubmitAsync(stop);

        _stopsTask = !call.IsBackground;
        return continued.Request;
    }

    private async Task<TaskRequest> SubmitAsync(CancellationToken stop)
    {
        var input = call.ToInput(key => services.WarnOnce(
            call.Capability, CallerContexts.NotCarried, $"the additional property '{key}' is no data, so it is not stored with runs. Pass an id instead."));
        var caller = services.Callers.Capture(call.Scope);

        // An update may rename the application's own agent, and a retry must still find the first run.
        var keyed = call.IsOwn ? null : call.Capability;
        var request = services.Submitter.Hash(new { keyed, _tenant.Mark, caller.Values, Content = AgentCall.Identify(input) });
        var (exchange, session) = await CreateExchangeAsync(input, request, stop);
        exchange.Request.UsesResults = false;
        exchange.Request.Caller = services.Callers.Write(new TaskRequest { Id = _tenant.EnterNew("run"), Person = _tenant.Person }, caller);

        if (call.HasShortId)
        {
            services.WarnOnce(
                call.Capability, "invalid-request", $"a MessageId has fewer than {AgentCall.MinUniqueIdLength} characters, so a retry runs again. Use a GUID.");
        }

        var unique = call.FindUniqueMessage(isOfUser: _tenant.Person != "");
        var message = unique is not null ? services.Submitter.Hash(new { keyed, _tenant.Mark, caller.Values, unique })
            : call.HasId ? services.Submitter.Hash(new { request, session })
            : "";
        var hash = services.Submitter.Hash(new { call.Capability, request, session });
        _sent = await services.Submitter.SubmitAsync(exchange, message, hash, call.HasId, Begin, stop);
        _stopsTask &= _sent is not null;
        return new TaskRequest { Id = Answer.Position.TaskId, Agent = exchange.Request.Agent };

        void Begin(string taskId)
        {
            Announce(new RunPosition(taskId));
            NoteSubmitted(taskId);
            _stopsTask = !call.IsBackground;
        }
    }

    private void Announce(RunPosition position)
    {
        Withdraw();
        Answer.Begin(position);
        _storedId = _tenant.Enter(position.TaskId);
        if (Lender is not null) services.Callers.Waiting.TryAdd(_storedId, Lender);
    }

    private void Withdraw()
    {
        if (Lender is not null && _storedId is not null) services.Callers.Waiting.TryRemove(KeyValuePair.Create(_storedId, Lender));
    }

    /// <summary>Returns false if the run has given way to another one of its message, so that the message must be submitted again.</summary>
    private async Task<bool> TryFollowAsync(TaskRequest task, CancellationToken stop)
    {
        try
        {
            await FollowAsync(task, stop);
            return true;
        }
        catch (AgentNetException later) when (later.Code == RunSubmitter.SentTwice && call.Token is null && Lender?.Failure is null)
        {
            return false;
        }
    }

    private async Task FollowAsync(TaskRequest task, CancellationToken stop)
    {
        var transcript = Transcript = new TranscriptUpdates(call.Agent, task, services.Exchanges);
        using var outage = new CancellationTokenSource(Timeout.InfiniteTimeSpan, services.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, outage.Token);

        // Only a piece tells that an outage has ended.
        var skipsPieces = !call.IsStreamed && OutageTimeout == Timeout.InfiniteTimeSpan;
        try
        {
            await foreach (var update in services.Exchanges.FollowAsync(task.Id, call.IsOwn, _sent, skipsPieces, either.Token))
            {
                if (update is Delayed delayed && _stopsTask) outage.CancelAfter(delayed.IsDelayed ? OutageTimeout : Timeout.InfiniteTimeSpan);
                await transcript.AddAsync(update, stop);

                // The caller may leave as soon as it has seen the last text.
                var pause = update is Paused paused && (!call.WaitsThroughPauses || paused.Questions.Any(open => CallerApprovals.IsForCaller(open.Question)))
                    ? paused
                    : null;
                if (pause is not null || update is Ended) _stopsTask = false;
                Answer.Follow(transcript, update);
                if (update is Ended ended) await EndAsync(task.Id, ended, stop);
                if (pause is null) continue;

                if (call.NeedsWholeAnswer && !pause.Questions.Any(open => CallerApprovals.IsForCaller(open.Question))) throw StillWaits(task.Id);
                Answer.Pause(pause, call.WantsJson);
                return;
            }
        }
        catch (OperationCanceledException) when (outage.IsCancellationRequested)
        {
            ExceptionDispatchInfo.Throw(Lender?.Failure ?? new AgentNetException("model-failed", "The language model is not available. Try again later."));
        }
    }

    private async Task EndAsync(string taskId, Ended ended, CancellationToken stop)
    {
        if (ended.State != ExchangeState.Completed)
        {
            await EndAsync(Answer.Position.TaskId, outcome: null);
            if (ended.State == ExchangeState.Failed && Lender?.Failure is { } failure) ExceptionDispatchInfo.Throw(failure);
            throw new AgentNetException((await services.Tasks.GetAsync(taskId, stop)).Problem ?? ExchangeFailure.ForPerson(null));
        }

        Answer.Complete();
        await Answer.Pipe.WaitForReaderAsync();
        var outcome = ended.Outcome ?? new RunOutcome();
        await EndAsync(Answer.Position.TaskId, outcome);
        foreach (var request in ApprovalsOf(outcome) ?? []) Answer.Pipe.Write(request);
        Answer.End(ended);
    }

    /// <summary>An application that shuts down cancels its requests too, but their runs go on.</summary>
    private bool ShouldStop() => _stopsTask && !services.Stopping.IsCancellationRequested;

    private void StopTools()
    {
        if (ShouldStop()) Lender?.Stop();
    }

    private async Task LeaveAsync(Task running)
    {
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (running.IsCompletedSuccessfully) return;

        var tools = Lender?.RunningTools ?? Task.CompletedTask;
        if (ShouldStop())
        {
            Lender?.Stop();
            using var scope = _tenant.Resume();
            var cancel = new CancelTasks { TaskId = Answer.Position.TaskId, Reason = "The caller has stopped the run." };
            await EndAsync(cancel.TaskId, outcome: null);
            var count = await Retry.WhileUnavailableAsync(() => services.Tasks.CancelAsync(cancel, services.Stopping), services.Stopping);
            if (count > 0 && Lender is not null) await services.Tasks.WaitAsync(cancel.TaskId, services.Stopping);
        }

        Withdraw();
        await tools;
    }
}
