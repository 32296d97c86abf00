using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Matching;

/// <summary>
/// Watches the operations that only their order tells apart, such as the uses of EachAsync without a key. If their order may differ from run to run, and
/// that would change what they get, the task is held before the effect. Used under the lock of its history.
/// </summary>
internal sealed class EqualUses(TaskHistory history, StoredHistory stored)
{
    private readonly ILookup<OperationKey, RecordedOperation> _stored =
        stored.Operations.Where(record => record is { IsDropped: false, IsInEndedStep: false }).ToLookup(record => KeyOf(record.Begun));

    private readonly HashSet<RecordedOperation> _parents = [.. stored.Operations.Select(record => record.Parent).OfType<RecordedOperation>()];
    private readonly Dictionary<OperationKey, UseSeries> _series = [];
    private readonly Dictionary<int, CodePosition> _lastBegun = [];
    private HashSet<OperationKey>? _givenKeys;

    /// <summary>Notes how the code has come to an operation.</summary>
    public void NoteArrival(Operation operation)
    {
        var begun = operation.Begun;
        if (begun.IsUnordered || (operation.Position = CodePosition.Advance(history)) is not { } position) return;

        // The code of a step runs when the step has begun, whatever has happened around it since.
        if (position.Cause is { Record: { } cause } && cause.Begun.Parent == begun.Parent) begun.Cause = cause.Number;
        begun.IsRacing = _lastBegun.TryGetValue(begun.Parent, out var last) && !position.Follows(last);
        _lastBegun[begun.Parent] = position;
    }

    /// <summary>Checks an operation that has got its record, and whose effect has not begun.</summary>
    /// <param name="isInserted">Whether it is new, and earlier attempts have gone on from here without it.</param>
    public void Check(Operation operation, bool isInserted)
    {
        if (operation is not { Record: { } record, Position: { } position, HasFixedSlot: false } || operation is DelayOperation) return;

        // After an update has given a step keys, its first uses have the records without one.
        var key = KeyOf(record.Begun) with { Parent = operation.Begun.Parent };
        if (operation is StepOperation { Begun.HasKey: true })
        {
            if (!record.Begun.HasKey) (_givenKeys ??= []).Add(key);
            else if (IsNew(operation) && _givenKeys?.Contains(key with { Identity = "" }) == true) key = key with { Identity = "" };
        }

        var series = SeriesOf(key);
        if (!IsNew(operation) && record.Begun.Build == history.Replay.Build) CheckPlace(series, record, position);
        Add(series, operation.Begun, record, position);
        if (isInserted && series.HasResultOfOtherBuild && operation is StepOperation { Begun.HasKey: false })
            Warn(series, MatchWarnings.UseInserted(operation.Begun.Name));
    }

    /// <summary>Checks a time or an id.</summary>
    /// <param name="asked">What the code has asked for. It is the beginning of the record if the value is new.</param>
    public void Check(OperationBegun asked, RecordedOperation record)
    {
        if (ValueNames.IsOfContext(asked.Name) && CodePosition.Advance(history) is { } position) Add(SeriesOf(KeyOf(asked)), asked, record, position);
    }

    private static OperationKey KeyOf(OperationBegun begun) => OperationKey.Of(begun) with { Parent = begun.Parent };

    /// <summary>Whether racing uses get a warning before any replay. Equal calls and waits often have results that can be swapped.</summary>
    private static bool NeedsKey(OperationBegun begun) =>
        begun.Kind == OperationKind.Value ? ValueNames.IsId(begun.Name) : begun is { HasKey: false, Kind: OperationKind.Step or OperationKind.Race };

    private static bool IsNew(Operation operation) => ReferenceEquals(operation.Record!.Begun, operation.Begun);

    private UseSeries SeriesOf(OperationKey key) =>
        _series.TryGetValue(key, out var series) ? series : _series[key] = new UseSeries([.. _stored[key].Select(use => (use, ResultOf(use)))]);

    private void Add(UseSeries series, OperationBegun begun, RecordedOperation record, CodePosition position)
    {
        var isNew = ReferenceEquals(record.Begun, begun);

        // A step that has ended after its attempt has a result, but maybe no entry.
        var result = isNew && begun.Kind == OperationKind.Value ? UseResult.None : ResultOf(record);
        var isInDoubt = series.Add(position, record, result);
        series.HasResultOfOtherBuild |= !result.IsNone && record.Begun.Build != begun.Build;
        if (isNew) begun.Rival = series.Rival;

        // Two times of parallel branches differ little, so they hold no task.
        if (isInDoubt && ValueNames.IsTime(begun.Name, begun.Kind)) history.Warnings.Report(MatchWarnings.UsesAmbiguous(begun));
        else if (isInDoubt) Warn(series, MatchWarnings.UsesAmbiguous(begun));
        else if (begun.Rival > 0 && NeedsKey(begun)) history.Warnings.Report(MatchWarnings.UsesAmbiguous(begun));
    }

    private void Warn(UseSeries series, CodeWarning warning)
    {
        if (series.IsFromEarlierRelease) history.Warnings.Report(warning);
        else history.WarnOfChangedReplay(warning);
    }

    /// <summary>Only an update may move a use to another place between the outcomes.</summary>
    private void CheckPlace(UseSeries series, RecordedOperation record, CodePosition position)
    {
        var cause = record.Begun.Cause == 0 ? null : stored.Operations[record.Begun.Cause - 1];
        if (cause is { IsDropped: false, Begun.IsUnordered: false } && (cause.Live is null || history.Open.Contains(cause.Live))) series.NoteEarlyUse(cause);

        if (position.Cause is { HasEndedNow: false, Record: { FailedAfter: null } own } && own != cause && own.Parent == record.Parent
            && own.Begun.Build == record.Begun.Build && own.EndPosition > record.EndsBefore)
        {
            series.NoteLateUse();
        }
    }

    private UseResult ResultOf(RecordedOperation record) => record switch
    {
        { End.Failure: not null } or { Begun.Kind: OperationKind.Value } => UseResult.Unique,
        { Begun.Kind: OperationKind.Call, End: { } end } => end.Result.IsEmpty ? UseResult.Unique : new UseResult(end.Result.Memory),
        _ when stored.Values.TryGetValue(stored.NameOf(record.Begun.Slot), out var content) => content is null ? UseResult.Unique : new UseResult(content),
        _ => _parents.Contains(record) ? UseResult.Unique : UseResult.None,
    };
}
