using AgentNet.AI.Conversations;
using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Storage;

/// <summary>Finds tasks in the coordinator's journal, and removes their content. It reads only the parts that the index of the journal names.</summary>
public sealed partial class ConversationStore
{
    private readonly CoordinatorJournal _journal = new(database);

    /// <summary>Removes content and names of these tasks from the coordinator's journal. Their events stay, since it restores its state from them.</summary>
    public async Task CleanJournalAsync(HashSet<string> taskIds, CancellationToken cancellationToken)
    {
        var hashes = taskIds.Select(JournalPart.Hash).ToHashSet();
        foreach (var part in (await _journal.ReadIndexAsync(cancellationToken)).Where(part => part.MayMention(hashes)))
        {
            while (!await TryCleanAsync(part, taskIds, cancellationToken))
            {
                // Another conversation in the same turns was forgotten at this moment.
            }
        }
    }

    /// <summary>Returns the ended tasks of these conversations that the coordinator's journal has, with their sub-tasks. Their rows may have expired.</summary>
    internal Task<HashSet<string>> FindInJournalAsync(IReadOnlyCollection<string> agentIds, CancellationToken cancellationToken) =>
        FindInJournalAsync(agentIds, tasks => tasks.FindOf(agentIds), cancellationToken);

    /// <summary>Does the same for a person.</summary>
    internal Task<HashSet<string>> FindInJournalAsync(string tenant, string person, CancellationToken cancellationToken) =>
        FindInJournalAsync([person], tasks => tasks.FindOfPerson(tenant, person), cancellationToken);

    private static IMessage? CleanTurn(byte[] content, HashSet<string> taskIds) =>
        Turn.Parser.ParseFrom(content) is var turn && turn.Mentions(taskIds) ? turn.Without(taskIds) : null;

    private static IMessage? CleanSnapshot(byte[] content, HashSet<string> taskIds)
    {
        var snapshot = CoordinatorSnapshot.Parser.ParseFrom(content);
        var tasks = snapshot.OpenTasks.Concat(snapshot.UnstoredTasks.Select(unstored => unstored.Task))
            .Where(task => taskIds.Contains(task.Request.Id)).ToList();
        var hasRest = SnapshotCosts.Erase(snapshot, taskIds) | TaskEraser.Erase(snapshot.Totals, taskIds);
        if (tasks.Count == 0 && !hasRest && !snapshot.RecentTurns.Any(turn => turn.Mentions(taskIds))) return null;

        for (var index = 0; index < snapshot.RecentTurns.Count; index++) snapshot.RecentTurns[index] = snapshot.RecentTurns[index].Without(taskIds);
        foreach (var task in tasks) TaskEraser.Erase(task);
        return snapshot;
    }

    /// <summary>Reads the parts that mention these names, then those that mention the tasks found there, until no more are found.</summary>
    private async Task<HashSet<string>> FindInJournalAsync(
        IEnumerable<string> names, Func<JournalTasks, HashSet<string>> find, CancellationToken cancellationToken)
    {
        var (tasks, found, hashes) = (new JournalTasks(), new HashSet<string>(), names.Select(JournalPart.Hash).ToHashSet());
        var unread = await _journal.ReadIndexAsync(cancellationToken);
        while (unread.FindAll(part => part.MayMention(hashes)) is { Count: > 0 } parts)
        {
            foreach (var part in parts)
            {
                await foreach (var rows in _journal.ReadPartAsync(part, cancellationToken))
                {
                    foreach (var (turn, content) in rows)
                    {
                        if (part.IsSnapshot) tasks.Add(turn, CoordinatorSnapshot.Parser.ParseFrom(content));
                        else tasks.Add(Turn.Parser.ParseFrom(content));
                    }
                }
            }

            unread = [.. unread.Except(parts)];
            found = find(tasks);
            hashes = [.. found.Select(JournalPart.Hash)];
        }

        return [.. found.Where(tasks.HasEnded)];
    }

    /// <summary>Returns false if a row has changed since it was read. Writing it anyway would bring back what the other writer has removed.</summary>
    private async Task<bool> TryCleanAsync(CoordinatorJournal.IndexRow part, HashSet<string> taskIds, CancellationToken cancellationToken)
    {
        var (table, column) = part.IsSnapshot ? (new SqlName("snapshot"), new SqlName("snapshot")) : (new SqlName("journal"), new SqlName("message"));
        await foreach (var rows in _journal.ReadPartAsync(part, cancellationToken))
        {
            List<Statement> updates = [];
            foreach (var (turn, content) in rows)
            {
                if ((part.IsSnapshot ? CleanSnapshot(content, taskIds) : CleanTurn(content, taskIds)) is not { } cleaned) continue;

                updates.Add(
                    $"""
                    UPDATE {table} SET {column} = {cleaned.ToByteArray()}
                    WHERE persistence_id = {CoordinatorJournal.PersistenceId} AND sequence_number = {turn} AND {column} = {content}
                    """);
            }

            if (updates.Count > 0 && await database.WriteAsync([.. updates], cancellationToken) < updates.Count) return false;
        }

        return true;
    }
}
