using System.Runtime.CompilerServices;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tasks;

/// <summary>Reads the coordinator's turns: the newest from this node's feed, earlier ones from the journal.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TurnReader(IRequiredActor<TaskFeed> feed, CoordinatorJournal journal)
{
    // For a larger tree, listing its tasks with each wait would cost more than reading all turns.
    private const int MaxAwaitedTasks = 100;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FeedTimeout = TimeSpan.FromMinutes(1);

    internal async Task<EventId> GetLastEventIdAsync(CancellationToken cancellationToken) => EventId.EndOf((await WaitForTurnsAsync(after: -1, cancellationToken)).Last);

    /// <param name="only">The tasks whose events are wanted; null for all.</param>
    internal async IAsyncEnumerable<TaskEvent> ReadEventsAsync(EventId after, TaskTree? only, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The event can be in the middle of its turn.
        await foreach (var turn in FollowAsync(after.IsEndOfTurn ? after.Turn : after.Turn - 1, only, cancellationToken))
        {
            for (var index = 0; index < turn.Events.Count; index++)
            {
                var happened = turn.Events[index];
                if (only?.Contains(happened) == false) continue;

                happened.Id = new EventId(turn.Sequence, index);
                if (happened.Id.CompareTo(after) > 0) yield return happened;
            }
        }
    }

    /// <summary>Whether all events after this one can still be read.</summary>
    internal async Task<bool> IsKeptAsync(EventId after, CancellationToken cancellationToken)
    {
        if (after.Turn == 0 || after.Turn >= (await GetLastEventIdAsync(cancellationToken)).Turn) return true;

        var next = await WaitForTurnsAsync(after.Turn, cancellationToken);
        return next.IsWhole || (await journal.ReadAsync(after.Turn, cancellationToken)).FirstOrDefault()?.Sequence == after.Turn + 1;
    }

    /// <summary>Returns whole turns, each with all events that were decided together.</summary>
    /// <param name="only">Turns without events of these tasks may be left out.</param>
    internal async IAsyncEnumerable<Turn> FollowAsync(long after, TaskTree? only, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = await WaitForTurnsAsync(after, cancellationToken, only?.Ids.Count <= MaxAwaitedTasks ? [.. only.Ids] : null);
            IReadOnlyList<Turn> kept = next.IsWhole ? [] : await journal.ReadAsync(after, cancellationToken);
            if (after > 0 && kept.Count > 0 && kept[0].Sequence > after + 1) throw EventsExpired(after);

            foreach (var turn in kept.Count > 0 ? kept : next.Turns) yield return turn;
            after = kept.Count > 0 ? kept[^1].Sequence : next.Last;
        }
    }

    internal static AgentNetException EventsExpired(long turn) =>
        new("events-expired", $"What happened after turn {turn} is no longer kept. Read the present state, then follow from now on.");

    private Task<TaskFeed.TurnsRead> WaitForTurnsAsync(long after, CancellationToken cancellationToken, HashSet<string>? taskIds = null) =>
        WaitObserver.Report(
            feed.ActorRef.Ask<TaskFeed.TurnsRead>(new TaskFeed.WaitForTurns(after, LookAgainAfter) { TaskIds = taskIds }, FeedTimeout, cancellationToken));
}
