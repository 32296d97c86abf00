using AgentNet.Messaging.Groups;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Persistence;

namespace AgentNet.Groups;

/// <summary>Replaces expired events by a snapshot, which has neither expired groups nor replaced values.</summary>
public sealed partial class GroupManager
{
    private static readonly TimeSpan CleanupInterval = TimeSpan.FromMinutes(10);

    private void ReceiveJournalMessages(TimeSpan retention)
    {
        var journal = DependencyResolver.For(Context.System).Resolver.GetService<GroupJournal>();
        var log = Context.GetLogger();
        Command<CleanJournal>(_ => Task.Run(journal.HasExpiredAsync).PipeTo(Self, success: hasExpired => new JournalChecked(hasExpired)));
        Command<JournalChecked>(found =>
        {
            if (!found.HasExpired) return;

            RemoveExpired(retention);
            SaveSnapshot(ToSnapshot());
        });
        Command<SaveSnapshotSuccess>(saved =>
        {
            DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
            Task.Run(() => journal.DeleteExpiredAsync(saved.Metadata.SequenceNr)).PipeTo(Self);
        });
        Command<Status.Failure>(failure => log.Warning(failure.Cause, "Old events of groups could not be deleted. The next cleanup will delete them."));
    }

    private void RemoveExpired(TimeSpan retention)
    {
        var expired = _clock.GetUtcNow().Subtract(retention).ToUnixTimeMilliseconds();
        foreach (var group in _groups.Values.Where(group => group.HasEnded && group.EndedAt < expired && !group.Calls.Any(BiddingRules.IsActive)).ToList())
            _groups.Remove(group.Id);
    }

    private sealed record CleanJournal;
    private sealed record JournalChecked(bool HasExpired);
}
