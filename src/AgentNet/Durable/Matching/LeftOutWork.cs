using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Messages;

namespace AgentNet.Durable.Matching;

/// <summary>
/// The calls and steps of earlier attempts that this one has not reached. If the build that began them leaves them out and begins other work, that is no
/// update: changing data decides the way of the code. Used under the lock of its history.
/// </summary>
internal sealed class LeftOutWork
{
    private readonly TaskHistory _history;
    private readonly StoredHistory _stored;

    // For each failure that was tried again: the operations before it, and the outcomes before that of its new try.
    private readonly List<(int Operations, int Ends)> _retries;
    private readonly Queue<RecordedOperation> _work;
    private Dictionary<string, int>? _numbersBySlot;
    private int _skippedOnPurpose;
    private bool _isReleased;

    public LeftOutWork(TaskHistory history, StoredHistory stored)
    {
        (_history, _stored) = (history, stored);
        _retries = [.. stored.Operations.Where(record => record is { FailedAfter: not null, End: null or { Failure: null } })
            .Select(record => (record.FailedAfter!.Value, record.End is null ? int.MaxValue : record.EndPosition))];

        // A list of items with keys may change.
        _work = new(stored.Order.Where(mark => mark.End is null).Select(mark => mark.Operation).Where(record =>
            IsEffectWithoutKey(record.Begun) && (record.FailedAfter is null || record.IsCompleted)));
    }

    /// <summary>Whether an operation began after a failure that was tried again. What a catch block did then is not expected any more.</summary>
    public bool FollowsRetriedFailure(RecordedOperation record) =>
        _retries.Exists(retry => record.Number > retry.Operations && record.EndsBefore < retry.Ends);

    /// <summary>Notes that the code has looked up a result. Code that keeps track of its own progress may leave out the work up to it.</summary>
    public void NoteLookup(string slot)
    {
        if (_work.Count == 0) return;

        _numbersBySlot ??= _stored.Operations.GroupBy(record => record.Begun.Slot).ToDictionary(equal => equal.Key, equal => equal.First().Number);
        _skippedOnPurpose = Math.Max(_skippedOnPurpose, _numbersBySlot.GetValueOrDefault(slot));
    }

    /// <summary>Returns the first work that the task must not leave out without a decision of an operator, or null.</summary>
    public RecordedOperation? Find()
    {
        if (!_history.Holds || !_history.Options.Tasks.HoldChangedReplays || _isReleased) return null;

        while (_work.TryPeek(out var first) && !IsMissed(first)) _work.Dequeue();
        return _work.TryPeek(out var record) ? record : null;
    }

    /// <summary>Holds the task if a new operation replaces work that is left out. Returns false if the operation must not start yet.</summary>
    public bool TryAdmit(Operation operation)
    {
        if (!IsEffectWithoutKey(operation.Begun) || Find() is not { } leftOut || MayWaitFor(leftOut, operation.Begun)) return true;
        if (FunctionStepNames.IsCall(operation.Begun.Name)) return true;

        // A slower branch may still come to it.
        var warning = MatchWarnings.WorkReplaced(leftOut.Begun.Name, operation.Begun.Name);
        var limit = _history.Services.Times.QuietAfterOutcome + TimeSpan.FromMilliseconds(2 * leftOut.Begun.Gap);
        if (_stored.FindDecision(warning.Code, warning.Subject) is null
            && limit - _history.Services.Stopwatch.GetElapsedTime(operation.BegunAt) is { Ticks: > 0 } left)
        {
            _history.Pump.WakeIn(left);
            return false;
        }

        return _isReleased = _history.Warn(warning);
    }

    private static bool IsEffectWithoutKey(OperationBegun begun) =>
        begun is { HasKey: false, Kind: OperationKind.Call or OperationKind.Step or OperationKind.Race };

    /// <summary>An update releases no task that was held for this, since it cannot take back what the task has done.</summary>
    private bool IsMissed(RecordedOperation record) => record is { Live: null, IsWithdrawn: false, IsDropped: false, IsInEndedStep: false }
        && (record.Begun.Build == _history.Replay.Build || _stored.WasHeldFor(MatchWarnings.WorkReplacedCode, record.Begun.Name))
        && record.Number > _skippedOnPurpose && !_history.Replay.IsExcused(record) && !FollowsRetriedFailure(record)
        && FunctionStepNames.FindCall(record) is null;

    /// <summary>Whether both may be steps of a throttled loop whose items come in any order. The stored one may then wait for the new one.</summary>
    private bool MayWaitFor(RecordedOperation leftOut, OperationBegun other) => other.Kind == leftOut.Begun.Kind && other.Kind != OperationKind.Call
        && (other.IsRacing || _stored.Operations.Skip(leftOut.Number - 1).Any(record => record.Begun is { IsRacing: true } racing
            && racing.Parent == leftOut.Begun.Parent && (racing.Cause == 0 || _stored.Operations[racing.Cause - 1].EndPosition <= leftOut.EndsBefore)));
}
