using System.Diagnostics;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Tasks.Waits;

namespace AgentNet.Durable.Scheduling;

/// <summary>Ends the wait whose time or signal came first, and lets the task sleep when its code only waits. Used under the lock of its history.</summary>
internal sealed class OpenWaits(TaskHistory history)
{
    // Open waits, and calls that ended before this attempt.
    private readonly List<Operation> _waits = [];

    // Outcomes that arrive while a signal is being taken come after it. Otherwise its wait could lose a race with the signal in its hands.
    private readonly List<(Operation Operation, Outcome Outcome)> _heldBack = [];
    private SignalNews? _news;
    private Operation? _taking;
    private int _looking;
    private bool _isCatchingUp = history.MayHaveRunBefore;
    private bool _hasQuestions;

    public IReadOnlyList<Operation> All => _waits;

    public bool HasPendingWork => _waits.Count > 0 || _hasQuestions;

    /// <summary>Whether a wait is taking its signal.</summary>
    public bool IsTaking => _taking is not null;

    /// <summary>Whether the wait that has thrown may have lost a race, so that no code has caught its exception.</summary>
    public bool MayHaveThrownUnseen { get; private set; }

    private HistoryTimes Times => history.Services.Times;

    /// <summary>Keeps waits from ending until it is known whether the sub-task of a call ended before this attempt.</summary>
    public void BeginLooking(CallOperation call)
    {
        if (_isCatchingUp) KeepOpen(call);
    }

    /// <summary>Keeps waits from ending until <see cref="EndLooking"/>, at the latest until the call has its outcome.</summary>
    public void KeepOpen(CallOperation call)
    {
        if (call.IsLooking) return;

        call.IsLooking = true;
        _looking++;
    }

    /// <inheritdoc cref="TaskHistory.EndLooking"/>
    public void EndLooking(CallOperation call, bool isNew)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        if (!call.IsLooking && call.IsWorking) return;

        if (call.IsLooking) _looking--;
        Debug.Assert(_looking >= 0, "Each look ends once.");
        call.IsLooking = false;
        _isCatchingUp &= !isNew;
        _hasQuestions |= !call.IsWorking;
        history.Pump.KickIfPending();
    }

    public void Add(WaitOperation wait)
    {
        wait.ReadyAt = wait.Until;
        _waits.Add(wait);
        if (wait is SignalWait signalWait) (_news ??= new SignalNews(history)).Listen(signalWait);
    }

    /// <summary>Adds an operation that ended before this attempt. It gets its turn among the waits, by that time.</summary>
    public void AddEnded(Operation operation, long endedAt)
    {
        operation.ReadyAt = Math.Min(endedAt, history.Now);
        _waits.Add(operation);
    }

    public void Remove(Operation operation)
    {
        if (operation is WaitOperation || operation.ReadyAt != long.MaxValue) _waits.Remove(operation);
    }

    /// <summary>Forgets the waits of branches that have lost their race.</summary>
    public void RemoveWithdrawn() => _waits.RemoveAll(operation => operation.Scope.IsWithdrawn);

    public void StopListening() => _news?.StopListening();

    /// <summary>Keeps an outcome back while another wait takes its signal. Returns whether it has done so.</summary>
    public bool TryHoldBack(Operation operation, Outcome outcome)
    {
        if (_taking is null || _taking == operation) return false;

        _heldBack.Add((operation, outcome));
        return true;
    }

    public void NoteLosers(Operation winner)
    {
        foreach (var operation in _waits)
            if (operation is SignalWait wait && wait.Group == winner.Group && wait.Scope == winner.Scope && wait.Topic != winner.Begun.Name)
                wait.MayHaveLost = true;
    }

    /// <summary>Called when the code has received all outcomes. Returns a wait that must throw, because the task falls asleep.</summary>
    public Operation? EndWaitOrSleep()
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread && history.End.IsRunning);
        if (_looking > 0 || _taking is not null || (_waits.Count == 0 && !_hasQuestions)) return null;

        var (now, isWorking) = (history.Now, history.Activity.HasWork || history.Open.Any(operation => operation.IsWorking));
        var quietTime = history.Activity.QuietTime;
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

        if (first is not null && Times.TestClock is null) history.Pump.WakeIn(TimeSpan.FromMilliseconds(first.ReadyAt - now));
        if (signalWaits.Count > 0 && Times.TestClock is null) history.Pump.WakeIn(Times.PollInterval);
        if (isWorking || history.Open.Count == 0) return null;
        if (quietTime < Times.QuietAfterBegin) history.Pump.WakeIn(Times.QuietAfterBegin - quietTime);
        return TrySleep(signalWaits, quietTime);
    }

    private Operation? TrySleep(List<SignalWait> signalWaits, TimeSpan quietTime)
    {
        if (_waits.Exists(wait => wait is DelayOperation && wait.ReadyAt - history.Now <= Times.LongestWaitInPlace.TotalMilliseconds)) return null;

        var hasJustBegun = history.Activity.HasJustBegun;
        var hasJustAnswered = history.SleepsWhilePaused && history.Activity.HasJustWorked;
        if ((hasJustBegun ? Times.QuietAfterBegin : hasJustAnswered ? Times.QuietAfterAnswer : Times.QuietAfterOutcome) - quietTime is { Ticks: > 0 } left)
        {
            history.Pump.WakeIn(left);
            return null;
        }

        // A signal that has arrived in the last moment saves the sleep.
        var stale = signalWaits.FindAll(wait => !wait.HasLookedBeforeSleep);
        signalWaits.ForEach(wait => wait.HasLookedBeforeSleep = true);
        if (TryLook(stale) || TryWithdrawQuestions()) return null;

        var questions = history.Open.OfType<CallOperation>().ToList();
        var until = _waits.Count == 0
            ? history.Services.Clock.GetUtcNow() + SignalRules.LongestWait
            : DateTimeOffset.FromUnixTimeMilliseconds(_waits.Min(wait => wait.ReadyAt));
        var result = new AttemptResult
        {
            Sleeps = true,
            AwaitedSignals = { signalWaits.Select(wait => wait.Topic).Distinct() },
            AwaitedQuestions = { questions.Select(question => question.SubTaskId!) },
        };
        var length = history.Recorder.OperationCount;
        if (length >= TaskHistory.LongHistory) history.Warnings.Report(CodeWarnings.HistoryLong(history.Run.Task.Capability, length));
        history.Replay.ReportLeftOut();
        history.Replay.RecordOrder();

        // Of several waits none may throw, since Task.WhenAny would take it for the one that is over.
        var lone = history.ThrowsToSleep && _waits.Count + questions.Count == 1 ? _waits.Concat(questions).Single() : null;
        history.End.PauseTask(new AttemptPause(until, result), throws: lone is not null);
        if (lone is null) return null;

        lone.Outcome = new Outcome(new OperationEnded(), null, new TaskSleepsException());
        MayHaveThrownUnseen = lone.Group < history.Outcomes.Deliveries;
        return lone;
    }

    /// <summary>Takes the questions for which no code waits out of the inbox. Returns false if there are none.</summary>
    private bool TryWithdrawQuestions()
    {
        if (history.DeadQuestions.PlanForSleep() is not { } withdraw) return false;

        _looking++;
        history.Pump.RunInBackground(async () =>
        {
            await withdraw();
            lock (history.Lock) _looking--;
        });
        return true;
    }

    /// <summary>Looks for the signals of these waits. Returns false if there are none.</summary>
    private bool TryLook(List<SignalWait> waits)
    {
        if (waits.Count == 0) return false;

        var now = history.Now;
        waits.ForEach(wait => wait.HasNews = false);
        _looking++;
        history.Pump.RunInBackground(async () =>
        {
            foreach (var wait in waits) await wait.LookAsync(now);
            lock (history.Lock) _looking--;
        });
        return true;
    }

    private void Take(Operation wait)
    {
        Debug.Assert(_taking is null && _heldBack.Count == 0, "Only one wait takes its signal at a time.");
        _taking = wait;
        history.Pump.RunInBackground(async () =>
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

            lock (history.Lock) EndTaking(wait, outcome);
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
            if (arrived.IsMismatch) history.Warnings.Hold(arrived.Warning!);
            else if (history.End.StoresOutcomes) history.Outcomes.Finish(operation, arrived);
        }

        _heldBack.Clear();
    }
}
