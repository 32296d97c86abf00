using AgentNet.Agents.Contexts;
using AgentNet.Agents.Running;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Wire;
using Akka.DependencyInjection;
using Akka.Event;

namespace AgentNet.Agents;

/// <summary>The attempts that run on this node, also when their agents have moved away. Each result is sent again until the coordinator has stored it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class Attempts : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(30);

    private const int PartsAtOnce = 100;

    private readonly Dictionary<string, Attempt> _attempts = [];
    private readonly string _node = NodeId.Of(Cluster.Get(Context.System).SelfUniqueAddress);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly AgentRunner _runner;
    private readonly IActorRef _coordinator;
    private readonly PayloadStore _payloads;
    private readonly int _maxExchanges = DependencyResolver.For(Context.System).Resolver.GetService<AgentNetOptions>().Tasks.ExchangeLimit;
    private readonly RunningCalls _calls = DependencyResolver.For(Context.System).Resolver.GetService<RunningCalls>();
    private readonly Gatherer<Ended> _ended;
    private readonly StoreFormat _format;
    private readonly List<AttemptResult> _results = [];
    private readonly HandOvers _handOvers = new();
    private readonly LeaseClock _leases = new(TimeProvider.System);
    private readonly List<AttemptId> _unconfirmed = [];

    public Attempts(AgentRunner runner, PayloadStore payloads, IRequiredActor<Coordinator> coordinator, StoreFormat format)
    {
        _runner = runner;
        _runner.Node = _node;
        _coordinator = coordinator.ActorRef;
        _payloads = payloads;
        _format = format;
        var self = Self;
        _ended = new(ended => self.Tell(ended));

        Receive<Start>(start => StartAll([start]));
        Receive<List<Start>>(StartAll);
        Receive<HandOverAttempt>(TakeOver);
        Receive<Progressed>(progressed =>
        {
            progressed.Progress.Shorten();
            progressed.Progress.Details = payloads.Seal(progressed.TaskId, progressed.Progress.Details);
            Note(progressed.TaskId, attempt => attempt.Progress = progressed.Progress);
        });
        Receive<PartMade>(made => Note(made.TaskId, attempt => attempt.Parts.Add(made.Part)));
        Receive<StepsLeft>(left => _attempts.GetValueOrDefault(left.TaskId)?.Steps = left.Steps);
        Receive<StepRecorded>(_ => { });
        Receive<ReportAll>(_ =>
        {
            foreach (var attempt in _attempts.Values) ReportProgress(attempt);
        });
        Receive<ProgressRecorded>(ForgetParts);
        Receive<List<Ended>>(all =>
        {
            foreach (var (attempt, result) in all) Report(attempt, result);
            SendResults();
        });
        Receive<OutputChecked>(RepeatOrReject);
        Receive<ResultRecorded>(recorded => Forget(recorded.Attempt)?.Steps?.MarkStored());
        Receive<ResultsRecorded>(several =>
        {
            foreach (var recorded in several.Results) Forget(recorded.Attempt)?.Steps?.MarkStored();
        });
        Receive<LeasesRenewed>(renewed =>
        {
            CancelAttempts(renewed.Unwanted, "the coordinator no longer wants it");
            foreach (var stopping in renewed.Stopping) _runner.Stop(stopping.TaskId);
        });
        Receive<Confirmation>(StartConfirmed);
        Receive<Status.Failure>(failure => _log.Debug(failure.Cause, "The coordinator or the database has not answered. The next renewal asks again."));
        Receive<StopAttempts>(stop => Sender.Tell(new AttemptsStopped
        {
            Count = GiveBack(attempt => stop.AgentIds.Contains(attempt.AgentId), new Problem("agent-stopped", "An operator has stopped its agent.")),
        }));
        Receive<CountRunningCalls>(ask => Sender.Tell(new RunningCallsCounted
        {
            // An attempt that has not learned of its end yet may be storing a result.
            Count = _attempts.ContainsKey(ask.TaskId) ? 1 : _calls.CountOf(ask.TaskId),
        }));
        Receive<Renew>(_ =>
        {
            GiveBackWithoutStore();
            RenewLeases();
        });
        Receive<FinishAttempts>(_ => Finish());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer("renew", new Renew(), TimeSpan.FromSeconds(1));
        FinishAtShutdown();
    }

    private void StartAll(List<Start> starts)
    {
        foreach (var start in starts) StartAttempt(start);
        SendResults();
        AskForConfirmation();
    }

    private void TakeOver(HandOverAttempt part)
    {
        if (_handOvers.Receive(part) is not { } history) return;

        var run = part.Run;
        if (!_runner.Offers(run))
        {
            var problem = new Problem(VersionRoute.NotInVersion, $"In version {_runner.Version}, the agent does not offer '{run.Task.Capability}'.");
            _coordinator.Tell(new AttemptRejected { Attempt = run.Attempt, Problem = problem, LackingVersion = run.Route.Version });
            return;
        }

        // The agent has chosen between two versions. The coordinator must know which one before the first sub-task arrives.
        if (run.Route.OtherVersion != "") _coordinator.Tell(new RenewLeases { Node = _node, Version = _runner.Version, Attempts = { run.Attempt } });
        StartAll([new Start(run, history)]);
    }

    private void StartAttempt(Start start)
    {
        var id = start.Run.Attempt;

        // The agent may have moved since the coordinator chose it. A task for a capability that it lacks runs no code, and may fail anywhere.
        if (!_runner.IsInRegionOf(start.Run) && _runner.Offers(start.Run))
        {
            var problem = new Problem("agent-moved", $"{start.Run.AgentId} has moved out of the region '{start.Run.Task.Region}'.");
            _coordinator.Tell(new AttemptRejected { Attempt = id, Problem = problem });
            return;
        }

        if (_attempts.TryGetValue(id.TaskId, out var running) && !IsNext(running, start.Run))
        {
            // Sent again, perhaps with a newer token. The running attempt goes on under that one.
            if (running.Id.Token.IsNewerThan(id.Token)) return;
            (running.Id, running.AgentId) = (id, start.Run.AgentId);
            if (start.Run.Undo is { HasBegun: true }) _runner.Stop(id.TaskId);
            if (running.Result is not null) Repeat(running);
            else if (running.Unstarted is not null) StartIfFresh(start, running);
            return;
        }

        var attempt = new Attempt(id, start.Run.AgentId);
        _attempts[id.TaskId] = attempt;
        StartIfFresh(start, attempt);
    }

    /// <summary>An attempt that may have arrived after its lease waits for the coordinator, since another node may have the task by now.</summary>
    private void StartIfFresh(Start start, Attempt attempt)
    {
        attempt.Unstarted = _leases.IsFresh(start.Run) ? null : start;
        if (attempt.Unstarted is null) _ = RunAsync(start, attempt, Self);
        else _unconfirmed.Add(attempt.Id);
    }

    private void AskForConfirmation()
    {
        if (_unconfirmed.Count == 0) return;

        var renewal = new RenewLeases { Node = _node, Version = _runner.Version, Attempts = { _unconfirmed } };
        var request = _leases.BeginRequest();
        _unconfirmed.Clear();
        _coordinator.Ask<LeasesRenewed>(renewal, ConfirmationTimeout).PipeTo(Self, success: answer => new Confirmation(request, renewal.Attempts, answer));
    }

    private void StartConfirmed(Confirmation confirmation)
    {
        CancelAttempts(confirmation.Answer.Unwanted, "the coordinator no longer wants it");
        if (!_leases.Accept(confirmation.Request, confirmation.Answer)) return;

        foreach (var id in confirmation.Attempts)
        {
            if (_attempts.GetValueOrDefault(id.TaskId) is not { Unstarted: { } start } attempt || !attempt.Id.Equals(id)) continue;

            attempt.Unstarted = null;
            _ = RunAsync(start, attempt, Self);
        }
    }

    private async Task RunAsync(Start start, Attempt attempt, IActorRef self)
    {
        // Not on this actor's thread: an agent may compute for minutes, and this actor has to renew leases.
        await Task.Yield();
        _ended.Add(new Ended(attempt, await _runner.RunAsync(start.Run, start.History, self, attempt.Cancellation.Token)));
    }

    /// <summary>Whether an attempt follows a result of which this node does not know yet that it is stored: the last agent has declined or postponed the task.</summary>
    private static bool IsNext(Attempt running, RunAttempt next) => running.Result is { } last
        && ((last.Declined && last.AgentId != next.AgentId)
            || ((last.RetryAfter > 0 || next.Undo is { HasBegun: true }) && next.Attempt.Token.IsNewerThan(running.Id.Token)));

    private void Note(string taskId, Action<Attempt> change)
    {
        if (!_attempts.TryGetValue(taskId, out var attempt) || attempt.Result is not null) return;

        change(attempt);
        if (!Timers.IsTimerActive("progress")) Timers.StartSingleTimer("progress", new ReportAll(), ProgressInterval);
    }

    private void ReportProgress(Attempt attempt, bool hasEnded = false)
    {
        if (attempt.Progress is null && attempt.Parts.Count == 0) return;

        // Many parts gather while the coordinator is away, and a message must fit a frame.
        var next = attempt.RecordedParts;
        foreach (var parts in attempt.Parts.Chunk(PartsAtOnce).DefaultIfEmpty([]))
        {
            _coordinator.Tell(new ReportProgress
            {
                Attempt = attempt.Id, Node = _node, Version = _runner.Version, Progress = attempt.Progress, FirstPart = next, Parts = { parts },
                CanWait = hasEnded,
            });
            next += parts.Length;
        }

        attempt.Progress = null;
    }

    private void ForgetParts(ProgressRecorded recorded)
    {
        if (!_attempts.TryGetValue(recorded.Attempt.TaskId, out var attempt) || !attempt.Id.Equals(recorded.Attempt)) return;

        // At most as many as this node has: another node with the same attempt may be ahead.
        var count = Math.Clamp(recorded.NextPart - attempt.RecordedParts, 0, attempt.Parts.Count);
        attempt.Parts.RemoveRange(0, count);
        attempt.RecordedParts += count;
    }

    private void Report(Attempt attempt, AttemptResult result)
    {
        if (attempt.Cancellation.IsCancellationRequested) return;

        ReportProgress(attempt, hasEnded: true);
        result.Attempt = attempt.Id;
        result.Node = _node;
        attempt.Result = result;
        _results.Add(result);
    }

    /// <summary>Sends a result again. A failover of the database may have lost a large output meanwhile, so that is looked up first.</summary>
    private void Repeat(Attempt attempt)
    {
        if (attempt.Result!.Output?.Stored is not { } output) Report(attempt, new AttemptResult(attempt.Result));
        else if (attempt.OutputCheck.IsCompleted)
            attempt.OutputCheck = _payloads.ExistsAsync(output).PipeTo(Self, success: exists => new OutputChecked(attempt, exists));
    }

    private void RepeatOrReject(OutputChecked check)
    {
        var attempt = check.Attempt;
        if (_attempts.GetValueOrDefault(attempt.Id.TaskId) != attempt) return;

        if (check.Exists)
        {
            Report(attempt, new AttemptResult(attempt.Result!));
            SendResults();
            return;
        }

        Forget(attempt.Id);
        var problem = new Problem("payload-missing", "The result is no longer in the store.");
        _coordinator.Tell(new AttemptRejected { Attempt = attempt.Id, Problem = problem, IsStopped = true });
    }

    private void SendResults()
    {
        if (_results.Count == 0) return;

        foreach (var part in Frame.Divide(_results)) Send(part);
        _results.Clear();
    }

    private void Send(List<AttemptResult> results)
    {
        // A task must not end without its steps, and a coordinator that has got them before may have died.
        var message = new AttemptResults { Results = { results } };
        foreach (var result in results)
            if (_attempts.GetValueOrDefault(result.Attempt.TaskId)?.Steps is { } steps) message.EarlierSteps.Add(steps.Records);
        if (message.EarlierSteps.Count > 0 && !_format.CanUse(Feature.CarriedSteps))
        {
            foreach (var record in message.EarlierSteps) _coordinator.Tell(record);
            message.EarlierSteps.Clear();
        }

        _coordinator.Tell(message);
    }

    private void RenewLeases()
    {
        var renewal = new RenewLeases { Node = _node, Version = _runner.Version, Leaving = _waitingForEnd.Count > 0, MaxExchanges = _maxExchanges };
        foreach (var attempt in _attempts.Values)
        {
            if (attempt.Result is not null)
            {
                Repeat(attempt);
                continue;
            }

            renewal.Attempts.Add(attempt.Id);
            if (attempt.Unstarted is not null) _unconfirmed.Add(attempt.Id);
            if (attempt.Parts.Count > 0) ReportProgress(attempt);
        }

        SendResults();
        AskForConfirmation();
        _handOvers.ForgetIncomplete();
        if (renewal.Attempts.Count > 0 || renewal.Leaving) _coordinator.Tell(renewal);
    }

    private void CancelAttempts(IEnumerable<AttemptId> unwanted, string reason)
    {
        foreach (var id in unwanted)
        {
            if (Forget(id) is not { } attempt) continue;

            _log.Info("Cancelling {0}: {1}.", id, reason);
            attempt.Cancellation.Cancel();
        }
    }

    private Attempt? Forget(AttemptId id)
    {
        if (!_attempts.TryGetValue(id.TaskId, out var attempt) || !attempt.Id.Equals(id)) return null;

        _attempts.Remove(id.TaskId);
        TellWhenFinished();
        return attempt;
    }

    /// <summary>Sent by the agent when it has accepted the attempt. A conversation adds its history.</summary>
    public sealed record Start(RunAttempt Run, IReadOnlyList<ConversationTurn> History);
    public sealed record Progressed(string TaskId, Progress Progress);
    public sealed record PartMade(string TaskId, Payload Part);
    internal sealed record StepsLeft(string TaskId, PendingSteps.Batch Steps);

    private sealed record ReportAll;
    private sealed record Renew;
    private sealed record Confirmation(LeaseClock.Request Request, IReadOnlyList<AttemptId> Attempts, LeasesRenewed Answer);
    private sealed record OutputChecked(Attempt Attempt, bool Exists);
    private readonly record struct Ended(Attempt Attempt, AttemptResult Result);

    private sealed class Attempt(AttemptId id, string agentId)
    {
        public AttemptId Id { get; set; } = id;

        public string AgentId { get; set; } = agentId;

        /// <summary>What the attempt starts with, while it waits for the coordinator to confirm its lease.</summary>
        public Start? Unstarted { get; set; }

        public AttemptResult? Result { get; set; }

        public Task OutputCheck { get; set; } = Task.CompletedTask;

        /// <summary>The newest progress, until it is reported.</summary>
        public Progress? Progress { get; set; }

        /// <summary>Parts of the result that the coordinator has not stored yet.</summary>
        public List<Payload> Parts { get; } = [];

        /// <summary>The steps that the coordinator had not stored when the attempt ended.</summary>
        public PendingSteps.Batch? Steps { get; set; }

        /// <summary>The number of parts that the coordinator has stored.</summary>
        public int RecordedParts { get; set; }

        public CancellationTokenSource Cancellation { get; } = new();
    }
}
