using AgentNet.Messages;
using AgentNet.Tasks.Feed;
using Akka.Event;
using static AgentNet.Tasks.Feed.FeedWaiters;

namespace AgentNet.Tasks;

/// <summary>
/// Follows the coordinator's turns. Requests that wait for events wait here, and those that wait for a result at <see cref="TaskResults"/>.
/// On a node that has a relay, it pauses while no request needs it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskFeed : ReceiveActor, IWithTimers
{
    private readonly RecentTurns _turns = new();
    private readonly FeedWaiters _waitingForTasks = new();
    private List<Waiter> _waiting = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IActorRef _coordinator;
    private readonly CoordinatorClock _clock;
    private readonly TaskResults _results;
    private long _sequence;
    private long _neededUntil;
    private bool _isMissingTurns;

    public TaskFeed(IRequiredActor<Coordinator> coordinator, CoordinatorClock clock, TaskResults results)
    {
        (_coordinator, _clock, _results) = (coordinator.ActorRef, clock, results);

        Receive<Turn>(ReadTurn);
        Receive<TurnsForgotten>(SkipTurns);
        Receive<LastTurn>(KeepUp);
        Receive<WaitForTurns>(wait =>
        {
            var waiter = new Waiter(Sender, Environment.TickCount64 + (long)wait.Timeout.TotalMilliseconds, wait.After, wait.TaskIds);
            var wasPaused = IsPaused;
            _neededUntil = Math.Max(_neededUntil, waiter.Until);
            if (wasPaused) AskForTurns();
            AnswerOrWait(waiter);
        });
        Receive<SignalSent>(signal => results.SignalListeners.Notify(signal.Topic));
        Receive<EraseTasks>(erase =>
        {
            _turns.Erase(erase);
            _results.Erase(erase.Ids);
        });
        Receive<Follow>(_ =>
        {
            // Repeated every second, since the coordinator may have moved.
            AskForTurns();
            ForgetLateWaiters();
            _turns.RemoveBefore(results.ExpiredBefore);
            results.RemoveExpired();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private bool IsPaused => _results.Relay is not null && Environment.TickCount64 > _neededUntil;

    protected override void PreStart() => Timers.StartPeriodicTimer("follow", new Follow(), TimeSpan.Zero, TimeSpan.FromSeconds(1));

    private void AskForTurns() => _coordinator.Tell(new FollowTurns { After = _sequence, Paused = IsPaused });

    /// <summary>Moves on without the turns, so that the feed can resume near the present.</summary>
    private void KeepUp(LastTurn last)
    {
        if (!IsPaused || last.Sequence <= _sequence) return;

        // All waiters are late, and must get their position before it moves.
        ForgetLateWaiters();
        _sequence = last.Sequence;
        _turns.Clear();
        _clock.Reset();
    }

    private void ReadTurn(Turn turn)
    {
        if (turn.Sequence <= _sequence) return;

        if (turn.Sequence > _sequence + 1)
        {
            // A turn was lost on the way. One request is enough, since the answer contains all later turns.
            if (!_isMissingTurns) AskForTurns();
            _isMissingTurns = true;
            return;
        }

        _isMissingTurns = false;
        _sequence = turn.Sequence;
        _clock.Read(turn);
        _turns.Add(turn);
        _results.Read(turn);

        var next = new TurnsRead([turn], IsWhole: true, _sequence);
        foreach (var waiter in _waitingForTasks.Take(turn)) waiter.Recipient.Tell(next);
        AnswerAgain(next);
    }

    private void SkipTurns(TurnsForgotten forgotten)
    {
        if (forgotten.Last <= _sequence) return;

        // A new node has not missed anything.
        if (_sequence > 0) _log.Warning("Missed turns {0} to {1}. Waiting requests read the store instead.", _sequence + 1, forgotten.Last);
        _waiting.AddRange(_waitingForTasks.Take(_ => true).Select(waiter => waiter with { After = _sequence }));
        _sequence = forgotten.Last;
        _turns.Clear();
        _results.Miss();
        AnswerAgain(next: null);
    }

    /// <summary>A client may know newer turns from another node than this one, which has just started.</summary>
    private void AnswerOrWait(Waiter waiter)
    {
        if (waiter.After > _sequence || _sequence == 0)
        {
            _waiting.Add(waiter);
        }
        else if (waiter is { TaskIds.Count: 0, After: >= 0 })
        {
            waiter.Recipient.Tell(new TurnsRead([], IsWhole: waiter.After == _sequence || _turns.First <= waiter.After + 1, _sequence));
        }
        else if (waiter.After == _sequence)
        {
            if (waiter.TaskIds is null) _waiting.Add(waiter);
            else _waitingForTasks.Add(waiter);
        }
        else if (waiter.After < 0)
        {
            // A new client gets the current position, so that it misses nothing before its next request.
            waiter.Recipient.Tell(new TurnsRead([], IsWhole: true, _sequence));
        }
        else
        {
            List<Turn> turns = waiter.TaskIds is { } ids ? _turns.After(waiter.After, ids) : [.. _turns.After(waiter.After)];
            var read = new TurnsRead(turns, IsWhole: _turns.First <= waiter.After + 1, _sequence);
            if (waiter.TaskIds is not null && read is { IsWhole: true, Turns: [] }) _waitingForTasks.Add(waiter);
            else waiter.Recipient.Tell(read);
        }
    }

    private void AnswerAgain(TurnsRead? next)
    {
        var waiters = _waiting;
        _waiting = [];
        foreach (var waiter in waiters)
        {
            if (next is not null && waiter.After == _sequence - 1) waiter.Recipient.Tell(next);
            else AnswerOrWait(waiter);
        }
    }

    private void ForgetLateWaiters()
    {
        var now = Environment.TickCount64;
        foreach (var waiter in _waiting.Where(waiter => waiter.Until < now)) waiter.Recipient.Tell(new TurnsRead([], IsWhole: true, waiter.After));
        _waiting.RemoveAll(waiter => waiter.Until < now);
        foreach (var waiter in _waitingForTasks.Take(waiter => waiter.Until < now)) waiter.Recipient.Tell(new TurnsRead([], IsWhole: true, _sequence));
    }

    /// <summary>Asks for the turns after this one. The answer is <see cref="TurnsRead"/>, which is empty after the timeout. -1 starts with the next turn.</summary>
    public sealed record WaitForTurns(long After, TimeSpan Timeout)
    {
        /// <summary>If set, turns that concern none of these tasks may be skipped. Without any task, the request does not wait for the next turn.</summary>
        internal IReadOnlySet<string>? TaskIds { get; init; }
    }

    /// <summary>The next turns up to the last one. If IsWhole is false, the first of them must be read from the journal.</summary>
    public sealed record TurnsRead(IReadOnlyList<Turn> Turns, bool IsWhole, long Last);
    private sealed record Follow;
}
