using AgentNet.Agents;
using AgentNet.History.Operations;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.History;

/// <summary>Ends the wait whose time or signal came first, and lets the task sleep when its code only waits.</summary>
internal sealed partial class TaskHistory
{
    public const int LongHistory = 10_000;

    // Open waits, and calls that ended before this attempt.
    private readonly List<Operation> _waits = [];

    // Outcomes that arrive while a signal is being taken come after it. Otherwise its wait could lose a race with the signal in its hands.
    private readonly List<(Operation Operation, Outcome Outcome)> _heldBack = [];
    private Operation? _taking;
    private int _looking;
    private bool _isCatchingUp;
    private bool _hasQuestions;

    /// <summary>Whether a lone wait throws when the task falls asleep. Otherwise the code is left where it is, as with several waits.</summary>
    public bool ThrowsToSleep { get; set; } = true;

    /// <summary>Whether the task also sleeps while a question is open or a sub-task has paused, so that its conversation can go on.</summary>
    public bool SleepsWhilePaused { get; set; }

    private bool CanSleep => Services.Format.CanUse(Feature.Sleep);

    /// <summary>Reports that a call's sub-task had not ended before this attempt.</summary>
    /// <param name="isNew">Whether it did not even exist. The code has then passed the point that earlier attempts have reached.</param>
    public void EndLooking(CallOperation call, bool isNew)
    {
        if (!call.IsLooking && call.IsWorking) return;

        lock (_lock)
        {
            if (call.IsLooking) _looking--;
            call.IsLooking = false;
            _isCatchingUp &= !isNew;
            _hasQuestions |= !call.IsWorking;
            if (HasPendingWork) Kick();
        }
    }

    /// <summary>Waits outside of the history, for code that has no operations and keeps its own times.</summary>
    /// <param name="topics">The signals that wake the task earlier. This method may then return before the time.</param>
    /// <exception cref="TaskSleepsException">The task sleeps.</exception>
    public async Task SleepAsync(DateTimeOffset until, IReadOnlyList<string> topics)
    {
        var left = until - Clock.GetUtcNow();
        if (left <= TimeSpan.Zero) return;

        if ((left > Times.LongestWaitInPlace || topics.Count > 0) && CanSleep)
        {
            lock (_lock) Close(new AttemptPause(until, new AttemptResult { Sleeps = true, AwaitedSignals = { topics } }), throws: false);
            throw new TaskSleepsException();
        }

        await Task.Delay(TimeSpan.FromTicks(Math.Min(left.Ticks, Times.LongestWaitInPlace.Ticks)) + TimeSpan.FromMilliseconds(1), Clock, CancellationToken);
    }

    private void BeginLooking(CallOperation call)
    {
        call.IsLooking = true;
        _looking++;
    }

    private void AddWait(WaitOperation wait)
    {
        wait.ReadyAt = wait.Until;
        _waits.Add(wait);
        if (wait is SignalWait signalWait) Listen(signalWait);
    }

    /// <summary>Takes the end of a new wait from a version without a history, or stores it for such a version.</summary>
    private NamedValue? ShareEnd(WaitOperation wait)
    {
        var slot = wait.UntilSlotOf(wait.Begun.Slot);
        var end = DateTimeOffset.FromUnixTimeMilliseconds(wait.Begun.Until);
        if (_stored.Values.GetValueOrDefault(NameOf(slot)) is not { } known)
            return KeepValue(slot, JsonSerializer.SerializeToUtf8Bytes(end, AgentJson.Options), mustBeNew: false);

        wait.Begun.Until = JsonSerializer.Deserialize<DateTimeOffset>(known, AgentJson.Options).ToUnixTimeMilliseconds();
        return null;
    }

    private void NoteLosers(Operation winner)
    {
        foreach (var operation in _waits)
            if (operation is SignalWait wait && wait.Group == winner.Group && wait.Scope == winner.Scope && wait.Topic != winner.Begun.Name)
                wait.MayHaveLost = true;
    }

    /// <summary>Called when the code has received all outcomes. Returns a wait that must throw, because the task falls asleep.</summary>
    private Operation? EndWaitOrSleep()
    {
        if (_looking > 0 || _taking is not null || (_waits.Count == 0 && !_hasQuestions)) return null;

        var (now, isWorking) = (Now, HasWork || _open.Any(operation => operation.IsWorking));
        var quietTime = Stopwatch.GetElapsedTime(_lastEventAt);
        var signalWaits = _waits.OfType<SignalWait>().ToList();
        if (TryLook(signalWaits.FindAll(wait => wait.MustLook(now, Times.PollInterval)))) return null;

        // A wait that may have lost a race takes a signal only if the code has nothing else to do, and no newer wait wants it.
        var defersLosers = isWorking || quietTime < Times.QuietAfterBegin;
        var candidates = _waits.Where(operation => !(defersLosers && operation is SignalWait { MayHaveLost: true, HasOffer: true }));
        var first = candidates.MinBy(operation => (operation.ReadyAt, operation is SignalWait { MayHaveLost: true } ? int.MaxValue - operation.Group : 0));
        if (first?.ReadyAt <= now)
        {
            Take(first);
            return null;
        }

        if (first is not null && Times.TestClock is null) WakeIn(TimeSpan.FromMilliseconds(first.ReadyAt - now));
        if (signalWaits.Count > 0 && Times.TestClock is null) WakeIn(Times.PollInterval);
        if (isWorking || _open.Count == 0) return null;
        if (quietTime < Times.QuietAfterBegin) WakeIn(Times.QuietAfterBegin - quietTime);
        return TrySleep(signalWaits, quietTime);
    }

    private Operation? TrySleep(List<SignalWait> signalWaits, TimeSpan quietTime)
    {
        if (_waits.Exists(wait => wait is DelayOperation && wait.ReadyAt - Now <= Times.LongestWaitInPlace.TotalMilliseconds)) return null;

        var hasJustBegun = _lastBeginAt == _lastEventAt && !_threads.IsAnyComputing;
        var hasJustAnswered = SleepsWhilePaused && _lastWorkAt == _lastEventAt;
        if ((hasJustBegun ? Times.QuietAfterBegin : hasJustAnswered ? Times.QuietAfterAnswer : Times.QuietAfterOutcome) - quietTime is { Ticks: > 0 } left)
        {
            WakeIn(left);
            return null;
        }

        // A signal that has arrived in the last moment saves the sleep.
        var stale = signalWaits.FindAll(wait => !wait.HasLookedBeforeSleep);
        signalWaits.ForEach(wait => wait.HasLookedBeforeSleep = true);
        if (TryLook(stale) || !CanSleep) return null;

        var questions = _open.OfType<CallOperation>().ToList();
        var until = _waits.Count == 0 ? Clock.GetUtcNow() + SignalRules.LongestWait : DateTimeOffset.FromUnixTimeMilliseconds(_waits.Min(wait => wait.ReadyAt));
        var result = new AttemptResult
        {
            Sleeps = true,
            AwaitedSignals = { signalWaits.Select(wait => wait.Topic).Distinct() },
            AwaitedQuestions = { questions.Select(question => question.SubTaskId!) },
        };
        if (_stored.Operations.Count >= LongHistory) Report(CodeWarnings.HistoryLong(Run.Task.Capability, _stored.Operations.Count));
        ReportLeftOut();
        if (_hasDeparted) Append(new HistoryEntry { Order = new OperationOrder { Marks = { _seen } } });

        // Of several waits none may throw, since Task.WhenAny would take it for the one that is over.
        var lone = ThrowsToSleep && _waits.Count + questions.Count == 1 ? _waits.Concat(questions).Single() : null;
        Close(new AttemptPause(until, result), throws: lone is not null);
        if (lone is not null) lone.Outcome = new Outcome(new OperationEnded(), null, new TaskSleepsException());
        return lone;
    }

    /// <summary>Looks for the signals of these waits. Returns false if there are none.</summary>
    private bool TryLook(List<SignalWait> waits)
    {
        if (waits.Count == 0) return false;

        var now = Now;
        waits.ForEach(wait => wait.HasNews = false);
        _looking++;
        InBackground(async () =>
        {
            foreach (var wait in waits) await wait.LookAsync(now);
            lock (_lock) _looking--;
        });
        return true;
    }

    private void Take(Operation wait)
    {
        _taking = wait;
        InBackground(async () =>
        {
            Outcome? outcome;
            try
            {
                outcome = await wait.TakeAsync();
            }
            catch (Exception wrong) when (ResultJson.IsMismatch(wrong))
            {
                outcome = Outcome.OfFailure(wrong);
            }

            lock (_lock) EndTaking(wait, outcome);
        });
    }

    private void EndTaking(Operation wait, Outcome? outcome)
    {
        // Other waits have seen the same signal.
        foreach (var other in _waits)
            if (other is SignalWait signalWait && signalWait.Topic == wait.Begun.Name) signalWait.LookedAt = 0;

        _taking = null;
        if (outcome is not null) _heldBack.Insert(0, (wait, outcome));
        foreach (var (operation, arrived) in _heldBack.Where(held => !held.Operation.Scope.IsWithdrawn))
        {
            if (arrived.IsMismatch) Hold(arrived.Warning!);
            else if (!_isClosed || _waitsForSteps) Finish(operation, arrived);
        }

        _heldBack.Clear();
    }

    /// <summary>Runs work of the history itself, for the tenant of the task, and then delivers what has become possible.</summary>
    private void InBackground(Func<Task> work)
    {
        Interlocked.Increment(ref _jobs);
        ThreadPool.UnsafeQueueUserWorkItem(
            async _ =>
            {
                try
                {
                    using var tenant = Tenant.UseFor(Run.Task);
                    await work();
                }
                catch (Exception error)
                {
                    Break(error);
                }

                Pump();
            },
            null);
    }
}
