using AgentNet.Messages;
using AgentNet.Storage;
using Akka.Event;
using Akka.Persistence;

namespace AgentNet.Tasks;

/// <summary>Keeps the journal short: stores snapshots, indexes turns, and deletes them by age and size.</summary>
public sealed partial class Coordinator
{
    // The next coordinator sends these turns to nodes that have missed them. A node that is further behind reads the store.
    private const int TurnBytesInSnapshot = 256 << 10;
    private const int TurnTimeInSnapshotMs = 10_000;

    private const string JournalWriter = "the journal of tasks";
    private const string SnapshotWriter = "the snapshot of open tasks";

    private readonly TimeSpan _retention;
    private readonly int _keptEvents;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<long, JournalPart?> _unsavedSnapshots = [];
    private readonly Queue<(IActorRef Sender, long Turn)> _erasers = [];
    private List<JournalPart> _unindexed = [];
    private JournalPart? _openPart;
    private bool _isKeepingJournal;
    private bool _isTimeToExpire;
    private long _trimmedSnapshot;

    // By default, Akka would continue and answer as if the turn had been written.
    protected override void OnPersistRejected(Exception cause, object turn, long sequence)
    {
        base.OnPersistRejected(cause, turn, sequence);
        _fitness.Writers.Fail(JournalWriter, cause);
        Context.Stop(Self);
    }

    protected override void OnPersistFailure(Exception cause, object turn, long sequence)
    {
        base.OnPersistFailure(cause, turn, sequence);
        _fitness.Writers.Fail(JournalWriter, cause);
    }

    private void ReceiveJournalMessages()
    {
        Command<SaveSnapshotSuccess>(saved =>
        {
            _fitness.Writers.Succeed(SnapshotWriter);
            _lastSnapshot = Math.Max(_lastSnapshot, saved.Metadata.SequenceNr);
            if (_unsavedSnapshots.Remove(saved.Metadata.SequenceNr, out var part) && part is not null) _unindexed.Add(part);
            _isTimeToExpire = true;
            ConfirmErasure();
            KeepJournal();
        });
        Command<SaveSnapshotFailure>(failed =>
        {
            _log.Warning(failed.Cause, "The snapshot of turn {0} could not be stored. Trying again later.", failed.Metadata.SequenceNr);
            _fitness.Writers.Fail(SnapshotWriter, failed.Cause);
            _unsavedSnapshots.Remove(failed.Metadata.SequenceNr);
            Loop.Snapshots.Retry();
            ConfirmErasure();
        });
        Command<JournalKept>(kept =>
        {
            _isKeepingJournal = false;
            _trimmedSnapshot = Math.Max(_trimmedSnapshot, kept.TrimmedSnapshot);
            Loop.Snapshots.ExpireUntil(kept.ExpiredTurn);
        });
        Command<EraseTasks>(erase =>
        {
            _recentTurns.Erase(erase);
            Loop.Tasks.EraseWarnings(erase.Ids.ToHashSet());
            foreach (var follower in _followers) follower.Tell(erase);
            _erasers.Enqueue((Sender, Loop.LastTurn));
            ConfirmErasure();
        });
    }

    /// <summary>Answers once no snapshot with the erased content is on its way, since the sender cleans only those that are stored.</summary>
    private void ConfirmErasure()
    {
        while (_erasers.TryPeek(out var next) && _unsavedSnapshots.Keys.All(turn => turn > next.Turn))
        {
            var eraser = _erasers.Dequeue().Sender;
            Loop.AfterWrite(() => eraser.Tell(new TasksErased()));
        }

        Write();
    }

    private void Save(CoordinatorSnapshot snapshot)
    {
        var now = Loop.Tasks.Now;
        snapshot.EpochStarts.Add(_epochStarts);
        snapshot.RecentTurns.Add(_recentTurns.Newest(TurnBytesInSnapshot, since: now - TurnTimeInSnapshotMs));
        foreach (var warning in snapshot.Totals.Warnings.Where(warning => warning.LastAt < now - _retention.TotalMilliseconds)) warning.Message = "";
        Loop.Snapshots.ExpectExpiry(_writtenTurn, snapshot);
        _unsavedSnapshots[_writtenTurn] = JournalPart.Of(_writtenTurn, snapshot);
        _journal.Seal(snapshot);
        SaveSnapshot(snapshot);
    }

    private void CheckSnapshot()
    {
        _recentTurns.RemoveBefore(Loop.Tasks.Now - (long)_retention.TotalMilliseconds);
        Loop.Snapshots.Check(Loop.Tasks.Uptime, Loop.Tasks.EstimateSnapshotBytes());
        Write();
    }

    private void Index(Turn turn)
    {
        (_openPart ??= new JournalPart(turn.Sequence)).Add(turn);
        if (!_openPart.IsFull) return;

        _unindexed.Add(_openPart);
        _openPart = null;
    }

    /// <summary>Does in the background what has become due since the last call.</summary>
    private void KeepJournal()
    {
        if (_isKeepingJournal || (_unindexed.Count == 0 && !_isTimeToExpire)) return;

        var (parts, expires, snapshot, trims) = (_unindexed, _isTimeToExpire, _lastSnapshot, _lastSnapshot > _trimmedSnapshot);
        var firstTurn = parts.Find(part => !part.IsSnapshot)?.FirstTurn ?? _openPart?.FirstTurn ?? _writtenTurn + 1;
        var (epochStarts, stop) = (_epochStarts.ToArray(), _stopping.Token);
        _unindexed = [];
        _isTimeToExpire = false;
        _isKeepingJournal = true;
        InBackground("the cleanup of the journal", KeepAsync).PipeTo(Self, failure: error =>
        {
            if (!stop.IsCancellationRequested) _log.Warning(error, "Old turns could not be indexed or deleted. The next cleanup will do so.");
            return new JournalKept(ExpiredTurn: 0, TrimmedSnapshot: 0);
        });

        async Task<JournalKept> KeepAsync()
        {
            var expired = expires ? await _journal.DeleteExpiredAsync(_retention, snapshot, epochStarts, stop) : 0;
            await _journal.IndexAsync(firstTurn, parts, stop);
            if (trims) await _journal.DeleteSurplusAsync(_keptEvents, snapshot, epochStarts, stop);
            return new JournalKept(expired, snapshot);
        }
    }

    private sealed record JournalKept(long ExpiredTurn, long TrimmedSnapshot);
}
