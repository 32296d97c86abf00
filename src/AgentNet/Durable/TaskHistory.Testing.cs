using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Durable;

/// <summary>What AgentNet.Testing needs to skip time and to crash an attempt.</summary>
internal sealed partial class TaskHistory
{
    private bool _hasCrashed;

    public IHistoryObserver? Observer { get; } = WaitObserver.Current as IHistoryObserver;

    /// <summary>Whether nothing happens in this attempt until the clock moves, a signal arrives or another task ends.</summary>
    /// <param name="areAllWaiting">Runs under the lock.</param>
    public bool IsIdle(Func<HistoryActivity, bool> areAllWaiting)
    {
        lock (Lock)
        {
            if (Pump.HasJobs || Activity.IsThreadEntering || !Warnings.Reporting.IsCompleted) return false;

            var busy = _open.Where(operation => operation is { Outcome: null, Record: not null } and not WaitOperation).ToList();
            List<(Task? Running, CodeScope? Code)> strands = [];
            if (!End.IsRunning)
            {
                // The attempt ends by itself, unless it waits for its steps.
                var steps = busy.OfType<StepOperation>().Concat(Steps.Losers).Where(step => step.Begun.Kind == OperationKind.Step).ToList();
                if (End.IsDraining && steps.Exists(step => step is { IsRunning: false, Earlier: null })) return false;

                var branches = steps.SelectMany(step => step.Branches);
                if (End.IsFinishingSteps)
                    strands.AddRange(branches.Where(branch => branch.OpenCount == 0).Select(branch => (branch.Running, (CodeScope?)branch)));
                strands.AddRange((Undos?.AwaitedCode ?? []).Select(branch => (branch.Running, (CodeScope?)branch)));
                return strands.Count > 0 && areAllWaiting(new HistoryActivity(strands, [], Activity.Threads.Count));
            }

            strands.Add((_method.Running, _method));
            foreach (var operation in busy)
            {
                if (operation is StepOperation { IsRunning: true } step) strands.AddRange(step.Branches.Select(branch => (branch.Running, (CodeScope?)branch)));
                else if (Finder is null || !operation.Running.IsCompleted) strands.Add((operation.Running, null));
            }

            return areAllWaiting(new HistoryActivity(strands, _open, Activity.Threads.Count));
        }
    }

    /// <summary>Returns the next time at which a wait ends, or 0.</summary>
    public long FindNextWaitEnd()
    {
        lock (Lock) return Waits.All.Select(wait => wait.ReadyAt).Where(time => time > Now).DefaultIfEmpty().Min();
    }

    /// <summary>Looks for signals and for waits that are over. With a <see cref="HistoryTimes.TestClock"/>, no timer does that.</summary>
    public void LookAgain()
    {
        lock (Lock)
        {
            foreach (var wait in Waits.All.OfType<SignalWait>()) wait.LookedAt = 0;
            if (Waits.All.Count > 0) Pump.Kick();
        }
    }

    /// <summary>Leaves the code before a request to a model, if the observer wants that.</summary>
    public Task CrashIfWantedAsync(string step, Work request)
    {
        if (Observer is null) return Task.CompletedTask;
        lock (Lock)
        {
            if (End.IsRunning && Observer.CrashesBeforeRequest(step)) Crash();
            if (!_hasCrashed) return Task.CompletedTask;

            request.Dispose();
            return HaltIfEndedAsync();
        }
    }

    /// <summary>
    /// Leaves the code where it is, if the observer wants that. Running steps are stored first, unlike in a real crash: that they would run again is no
    /// mistake of the code.
    /// </summary>
    private void CrashIfWanted(Operation? next)
    {
        if (End.IsRunning && Observer?.CrashesBefore(next) == true) Crash();
    }

    /// <summary>The requests of parallel members are stored first too. One whose reader has crashed in the middle of its stream never ends.</summary>
    private async Task WaitForRequestsAsync()
    {
        for (var since = TimeProvider.System.GetTimestamp(); TimeProvider.System.GetElapsedTime(since) < Times.QuietAfterOutcome; await Task.Delay(1))
            lock (Lock)
                if (!Activity.HasWork) return;
    }

    private void Crash()
    {
        _hasCrashed = true;
        End.PauseAfterSteps(Postpone("The test has crashed it here."));
    }
}
