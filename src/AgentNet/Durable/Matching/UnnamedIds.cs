using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Durable.Matching;

/// <summary>
/// Notices that an update has added or removed an id without a name, so that the others move. Each stored id belongs before the operation that followed
/// it. Used under the lock of its history.
/// </summary>
internal sealed class UnnamedIds
{
    private readonly TaskHistory _history;
    private readonly Dictionary<RecordedOperation, Stretch> _byId = [];
    private readonly Dictionary<RecordedOperation, Stretch> _byFollower = [];
    private readonly Dictionary<int, Stretch> _lastUsed = [];
    private bool _hasNewName;

    public UnnamedIds(TaskHistory history, StoredHistory stored)
    {
        _history = history;
        var open = new Dictionary<int, Stretch>();
        foreach (var record in stored.Operations.Where(record => record is { IsDropped: false, IsInEndedStep: false }))
        {
            if (record.Begun is { Kind: OperationKind.Value, Name: ValueNames.Id, Parent: var parent })
            {
                if (!open.TryGetValue(parent, out var stretch)) open[parent] = stretch = new Stretch(record.Begun.Build);
                stretch.Count++;
                _byId[record] = stretch;
            }
            else if (!record.Begun.IsUnordered && open.Remove(record.Begun.Parent, out var stretch))
            {
                stretch.Follower = record;
                _byFollower[record] = stretch;
            }
        }
    }

    /// <summary>An id that comes after its follower was meant for code that is gone.</summary>
    public void NoteTaken(RecordedOperation id)
    {
        if (!_byId.TryGetValue(id, out var stretch)) return;

        stretch.Taken++;
        _lastUsed[id.Begun.Parent] = stretch;
        if (stretch.Follower?.Live is not null) Warn(stretch);
    }

    /// <summary>If the stored ids run out before their follower, new code may have taken one.</summary>
    public void NoteNew(OperationBegun value)
    {
        if (value.Name != ValueNames.Id) _hasNewName |= ValueNames.IsId(value.Name);
        else if (_lastUsed.GetValueOrDefault(value.Parent) is { Follower.Live: null } stretch) Warn(stretch);
    }

    /// <summary>If an id is left over, the code may have got another one in its place.</summary>
    public void NoteMatched(RecordedOperation record)
    {
        if (_byFollower.TryGetValue(record, out var stretch) && stretch.Taken < stretch.Count && (stretch.Taken > 0 || _hasNewName)) Warn(stretch);
        _hasNewName = false;
    }

    private void Warn(Stretch stretch)
    {
        var replay = _history.Replay;
        if ((stretch.Build == replay.Build && !replay.HasDeparted) || replay.LeftOut.FollowsRetriedFailure(stretch.Follower!)) return;

        var warning = MatchWarnings.IdsMoved(stretch.Follower!.Begun.Name);
        if (stretch.Build == ProgramBuild.Unknown) _history.Warnings.Report(warning);
        else _history.WarnOfChangedReplay(warning);
    }

    /// <summary>The ids between two operations of a method or step.</summary>
    private sealed class Stretch(uint build)
    {
        public uint Build => build;

        public RecordedOperation? Follower { get; set; }

        public int Count { get; set; }

        public int Taken { get; set; }
    }
}
