using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Undo;

/// <summary>
/// Gets the code of undos, which cannot be stored. It replays the method until that has named all of them. Nothing new runs, and nothing is stored.
/// </summary>
internal sealed class UndoFinder
{
    private readonly Dictionary<int, Operation?> _wanted;
    private readonly List<Operation> _blockedItems = [];
    private readonly TimeSpan _quietLimit;
    private readonly int _storedCount;
    private ITimer? _timer;
    private int _missing;
    private string? _obstacle;
    private bool _mayReuse;

    /// <param name="undos">The history of the undos.</param>
    public UndoFinder(TaskHistory undos, StoredHistory stored, List<Undoable> wanted, uint version)
    {
        _wanted = wanted.ToDictionary(work => work.Operation.Number, _ => (Operation?)null);
        _missing = wanted.Count;
        _storedCount = stored.Operations.Count;
        var longestGap = stored.Operations.Select(operation => operation.Begun.Gap).DefaultIfEmpty().Max();
        _quietLimit = undos.Services.Times.QuietAfterOutcome + TimeSpan.FromMilliseconds(2 * longestGap);
        Undos = undos;
        History = new TaskHistory(undos.Services, undos.Run, PrepareReplay(stored, wanted), version, undos.CancellationToken) { Finder = this };
        History.Recorder.Discard();
    }

    public TaskHistory History { get; }

    public TaskHistory Undos { get; }

    /// <summary>Replays the method, and leaves it where it has named the last undo.</summary>
    public async Task RunAsync<T>(Func<Task<T>> method)
    {
        if (_missing == 0) return;

        _timer = History.Services.Stopwatch.CreateTimer(_ => LeaveIfQuiet(), null, _quietLimit, _quietLimit);
        try
        {
            await History.RunMethodAsync(method);
            _obstacle = "The method returns before it";
        }
        catch (TaskSleepsException) when (History.Pause is { } pause)
        {
            if (pause.Result.Problem?.Code == TaskPostponedException.Code) Undos.Abandon();
            if (pause.Result.Problem is not { } problem) return;

            _mayReuse = problem.Reason.HeldFor == CodeWarnings.UnreadableCode;
            _obstacle = _mayReuse ? $"{UndoRunner.ReuseAdvice} {problem.Message}" : problem.Message;
        }
        catch (Exception error) when (!History.CancellationToken.IsCancellationRequested)
        {
            _obstacle = $"The method throws before it: {Problem.Of(error).Message}";
        }
        finally
        {
            await _timer.DisposeAsync();
        }
    }

    /// <summary>Returns the operation that has the code of an undo.</summary>
    /// <exception cref="AgentNetException">The replay has not got to it. Another one may, since code outside of steps can fail or be slow.</exception>
    /// <exception cref="PermanentTaskException">It has no undo any more.</exception>
    public Operation Get(Undoable work) => _wanted[work.Operation.Number] switch
    {
        { Undo: not null } operation => operation,
        null => throw new AgentNetException(new Problem(
            Problem.UndoFailed, $"The replay does not get to it. {(_obstacle ?? "The method takes another way").TrimEnd('.')}. After an update, go back."
                + (FunctionStepNames.FindCall(work.Operation) is null ? "" : " If a tool was renamed, give it FormerlyNamed."))
        {
            Attached = new ProblemReason { MayReuse = _mayReuse },
        }),
        _ => throw new PermanentTaskException(Problem.UndoFailed, "This version of the code names none. Run the version that has done the work."),
    };

    /// <summary>Takes the undo of an operation. Returns whether the operation goes on to an outcome.</summary>
    public bool Meet(Operation operation)
    {
        var record = operation.Record!;
        lock (History.Lock)
        {
            if (_wanted.ContainsKey(record.Number))
            {
                _wanted[record.Number] = operation;
                if (--_missing == 0) Leave();
            }

            if (record.End is not null) return _missing > 0;
            if (operation is StepOperation { MayRunAgain: true } && record.Number <= _storedCount) return operation.IsAdded = true;

            // The code of an unfinished step does not run here, so the replay must not wait for the operations inside it.
            record.IsDecided = true;
            History.Pump.Kick();

            // The method can go on without what an update has added only if that has no result.
            var isInserted = record.Number > _storedCount && operation.IsAdded;
            if (isInserted && operation is (NamedStep<object?> or DelayOperation or CallOperation { HasResult: false })) Finish(operation, Outcome.Of(null));
            else if (operation.Begun.HasKey) _blockedItems.Add(operation);
            else if (isInserted) _obstacle ??= $"The method waits for the result of '{operation.Begun.Name}', which this task has never begun";

            if (History.Replay.HasDeparted) TryReleaseItems();
            return false;
        }
    }

    private static StoredHistory PrepareReplay(StoredHistory stored, List<Undoable> wanted)
    {
        // Failures that the next attempt would have tried again come back, since the code may have reacted to them.
        var failed = stored.Entries.Select(entry => entry.Ended).OfType<OperationEnded>().GroupBy(end => end.Operation)
            .Where(ends => ends.Last().Failure is not null).Select(ends => ends.Key).ToHashSet();
        var entries = stored.Entries.Select(entry => entry.Amended is not { } amended ? entry : new HistoryEntry
        {
            Amended = new Amendment { Reopened = { amended.Reopened.Except(failed) }, Dropped = { amended.Dropped } },
        }).ToList();

        // The races and functions around the work run again.
        var (values, around) = (new Dictionary<string, byte[]?>(stored.Values), new Amendment());
        foreach (var work in wanted)
        {
            for (var outer = work.Operation.Parent; outer is not null; outer = outer.Parent)
            {
                around.Reopened.Add(outer.Number);
                values.Remove(stored.NameOf(outer.Begun.Slot));
            }
        }

        entries.Add(new HistoryEntry { Amended = around });

        // A call whose input changes from run to run must not hide the undos after it.
        var calls = stored.Operations.Where(operation => operation.Begun.Kind == OperationKind.Call).Select(call => call.Begun.Name);
        foreach (var capability in calls.Except(wanted.Select(work => work.Name)))
            entries.AddRange([new HistoryEntry { Held = $"{CodeWarnings.CallChangedCode} {capability}" }, new HistoryEntry { Reuse = true }]);

        // After --reuse, the replay goes on with changed copies. Each undo that would get one is still held by itself.
        if (stored.UndoEntries!.Any(entry => entry.Reuse))
        {
            foreach (var name in stored.Operations.Select(operation => operation.Begun.Name).Distinct())
                entries.AddRange([new HistoryEntry { Held = $"{CodeWarnings.UnreadableCode} {name}" }, new HistoryEntry { Reuse = true }]);
        }

        return new StoredHistory(entries, values, stored.NextRow) { Defaults = stored.Defaults };
    }

    private void LeaveIfQuiet()
    {
        lock (History.Lock)
        {
            var quietTime = History.Activity.QuietTime;
            if (quietTime >= _quietLimit && !TryReleaseItems() && quietTime >= History.Services.Times.ReplayTimeout) Leave();
        }
    }

    /// <summary>Cancels the items that will never end. In a throttled loop, they may hold the places for which items with an undo wait.</summary>
    private bool TryReleaseItems()
    {
        var hasAny = _blockedItems.Count > 0;
        _blockedItems.ForEach(item => Finish(item, Outcome.OfFailure(new OperationCanceledException($"'{item.Begun.Name}' has not run."))));
        _blockedItems.Clear();
        return hasAny;
    }

    private void Finish(Operation operation, Outcome outcome)
    {
        if (!History.End.IsRunning || operation.Scope.IsWithdrawn) return;

        operation.IsAdded = true;
        History.Outcomes.Finish(operation, outcome);
        History.Pump.Kick();
    }

    private void Leave() => History.End.PauseTask(new AttemptPause(DateTimeOffset.MinValue, new AttemptResult()), throws: false);
}
