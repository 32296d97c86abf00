using System.Runtime.CompilerServices;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tasks;

/// <summary>Reads the coordinator's turns: the newest from this node's feed or its relay, earlier ones from the journal.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TurnReader(IRequiredActor<TaskFeed> feed, CoordinatorJournal journal)
{
    // For a larger tree, listing its tasks with each wait would cost more than reading all turns.
    private const int MaxAwaitedTasks = 100;
    private const int MaxRelayedTasks = 2000;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FeedTimeout = TimeSpan.FromMinutes(1);

    internal TurnReader(IRequiredActor<TaskFeed> feed, CoordinatorJournal journal, TaskResults results)
        : this(feed, journal) => Results = results;

    /// <summary>Has the relay of this node.</summary>
    internal TaskResults? Results { get; }

    internal async Task<EventId> GetLastEventIdAsync(CancellationToken cancellationToken) =>
        EventId.EndOf((await WaitForTurnsAsync(after: -1, taskIds: [], cancellationToken)).Last);

    /// <param name="only">The tasks whose events are wanted; null for all.</param>
    internal async IAsyncEnumerable<TaskEvent> ReadEventsAsync(EventId after, TaskTree? only, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The event can be in the middle of its turn.
        await foreach (var turn in FollowAsync(after.IsEndOfTurn ? after.Turn : after.Turn - 1, only, cancellationToken))
        {
            for (var index = 0; index < turn.Events.Count; index++)
            {
                var happened = turn.Events[index];
                if (only?.Contains(happened) == false || happened.IsBookkeeping) continue;

                if (!turn.IsExcerpt) happened.Id = new EventId(turn.Sequence, index);
                if (happened.Id.CompareTo(after) > 0) yield return happened;
            }
        }
    }

    /// <summary>Returns where to continue after this event, or null if a later one is no longer kept.</summary>
    internal async Task<EventId?> FindPositionAsync(EventId after, CancellationToken cancellationToken)
    {
        if (await IsKeptAsync(after, cancellationToken)) return after;
        return await journal.SkipExpiredAsync(after, cancellationToken) is { } end && await IsKeptAsync(end, cancellationToken) ? end : null;
    }

    /// <summary>Returns turns, each with the events that were decided together.</summary>
    /// <param name="only">Events of other tasks may be left out. An empty turn then marks how far the reader has come.</param>
    internal async IAsyncEnumerable<Turn> FollowAsync(long after, TaskTree? only, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = await WaitForTurnsAsync(after, only?.Ids, cancellationToken);
            IReadOnlyList<Turn> kept = next.IsWhole ? [] : await journal.ReadSharedAsync(after, cancellationToken);
            if (after > 0 && kept.Count > 0 && kept[0].Sequence > after + 1) throw EventsExpired(after);

            foreach (var turn in kept.Count > 0 ? kept : next.Turns) yield return turn;
            if (kept.Count == 0 && next.Turns.Count == 0 && next.Last > after) yield return new Turn { Sequence = next.Last };
            after = kept.Count > 0 ? kept[^1].Sequence : next.Last;
        }
    }

    internal static AgentNetException EventsExpired(long turn) =>
        new("events-expired", $"What happened after turn {turn} is no longer kept. Read the present state, then follow from now on.");

    /// <summary>Whether a reader of so many tasks would get their events from a relay.</summary>
    internal bool IsRelayed(int taskCount) => Results?.Relay is not null && taskCount <= MaxRelayedTasks;

    private async Task<bool> IsKeptAsync(EventId after, CancellationToken cancellationToken)
    {
        if (after.Turn == 0 || after.Turn >= (await GetLastEventIdAsync(cancellationToken)).Turn) return true;

        var before = after.IsEndOfTurn ? after.Turn : after.Turn - 1;
        var next = await WaitForTurnsAsync(before, taskIds: [], cancellationToken);
        return next.IsWhole || (await journal.ReadSharedAsync(before, cancellationToken)).FirstOrDefault()?.Sequence == before + 1;
    }

    private Task<TaskFeed.TurnsRead> WaitForTurnsAsync(long after, IReadOnlyCollection<string>? taskIds, CancellationToken cancellationToken) =>
        Results?.Relay is null ? AskFeedAsync(after, taskIds, cancellationToken) : AskRelayAsync(after, taskIds, cancellationToken);

    private async Task<TaskFeed.TurnsRead> AskRelayAsync(long after, IReadOnlyCollection<string>? taskIds, CancellationToken cancellationToken)
    {
        // Readers of all tasks share this node's feed. They need the relay only for the turns that the feed has skipped.
        if (taskIds?.Count > MaxRelayedTasks) taskIds = null;
        if (taskIds is null && await AskFeedAsync(after, taskIds, cancellationToken) is { IsWhole: true } whole) return whole;

        while (Results?.Relay is { } relay)
            if (await relay.TryWaitForTurnsAsync(after, taskIds, cancellationToken) is { } read) return read;
        return await AskFeedAsync(after, taskIds, cancellationToken);
    }

    private Task<TaskFeed.TurnsRead> AskFeedAsync(long after, IReadOnlyCollection<string>? taskIds, CancellationToken cancellationToken)
    {
        NodeWait.Of(feed.ActorRef).ThrowIfWaiting();
        var wait = new TaskFeed.WaitForTurns(after, LookAgainAfter) { TaskIds = taskIds?.Count <= MaxAwaitedTasks ? taskIds.ToHashSet() : null };
        return WaitObserver.Report(feed.ActorRef.Ask<TaskFeed.TurnsRead>(wait, FeedTimeout, cancellationToken));
    }
}
