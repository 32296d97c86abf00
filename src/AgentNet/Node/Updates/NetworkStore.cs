using AgentNet.Agents;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Node.Updates;

/// <summary>Reads the journals of a network, as its actors do when they start.</summary>
internal sealed class NetworkStore(
    Database database, CoordinatorJournal journal, TaskStore store, DescriptorStore descriptors, BalancingStrategies strategies, AgentNetOptions options)
    : ILiveNetwork
{
    private const int MaxReads = 5;
    private const string Prefix = SystemNames.AgentJournalPrefix;
    private const string ConversationPattern = $"{Prefix}%@%";

    public async Task<Dictionary<string, TaskInfo>> ReadTasksAsync(CancellationToken cancellationToken)
    {
        // The live coordinator deletes the turns before each new snapshot.
        for (var reads = 0; reads < MaxReads; reads++)
            if (await TryReadTasksAsync(cancellationToken) is { } tasks) return tasks;

        throw new AgentNetException(UpdateCheck.Failed, "The journal of the coordinator changes faster than it can be read. Check again under less load.");
    }

    public async Task<List<RegisteredAgent>> ReadRegistryAsync() => [.. (await descriptors.LoadAgentsAsync()).SelectMany(part => part.Bucket.Entries.Values)];

    public async Task<AgentState> ReadAgentAsync(string agentId)
    {
        // One statement, so that a cut of the journal happens entirely before or after it.
        var id = Prefix + agentId;
        var rows = await database.ReadRowsAsync(
            $"""
            SELECT sequence_number, 0, manifest, message FROM journal WHERE persistence_id = {id}
            UNION ALL SELECT sequence_number, 1, manifest, snapshot FROM snapshot WHERE persistence_id = {id} ORDER BY 1, 2
            """,
            row => (IsSnapshot: row.GetInt32(1) == 1, Type: row.GetValue(2) as string, Content: (byte[])row.GetValue(3)));
        var (state, snapshot) = (new AgentState(), rows.FindLastIndex(row => row.IsSnapshot));
        if (snapshot >= 0) state.Restore(AgentSnapshot.Parser.ParseFrom(rows[snapshot].Content));
        foreach (var (_, type, content) in rows.Skip(snapshot + 1))
        {
            if (type == nameof(ConversationTurn)) state.Apply(ConversationTurn.Parser.ParseFrom(content));
            else if (type == nameof(ValueRemembered)) state.Apply(ValueRemembered.Parser.ParseFrom(content));
        }

        return state;
    }

    /// <summary>Reads the journal, since stores of earlier releases have no table of them.</summary>
    public async Task<List<string>> ListConversationsAsync(CancellationToken cancellationToken)
    {
        var ids = await database.ReadAsync(db => db.ReadListAsync<string>(
            $"SELECT DISTINCT persistence_id FROM journal WHERE persistence_id LIKE {ConversationPattern}", cancellationToken));
        return ids.ConvertAll(id => id[Prefix.Length..]);
    }

    private async Task<Dictionary<string, TaskInfo>?> TryReadTasksAsync(CancellationToken cancellationToken)
    {
        const string Id = CoordinatorJournal.PersistenceId;
        var queue = new TaskQueue(() => RegistryView.Empty, options.Tasks, strategies, TimeProvider.System, Random.Shared, options.Tenants)
        {
            Caps = options.Caps,
        };
        var loop = new CoordinatorLoop(queue, new UnstoredTasks(await store.GetStoredTurnAsync(cancellationToken)), _ => { });
        var snapshots = await database.ReadRowsAsync(
            $"SELECT sequence_number, snapshot FROM snapshot WHERE persistence_id = {Id} ORDER BY sequence_number DESC LIMIT 1",
            row => (Turn: row.GetInt64(0), Content: (byte[])row.GetValue(1)));
        var turn = snapshots.FirstOrDefault().Turn;
        if (snapshots is [var newest]) loop.Restore(TextSeal.Open(CoordinatorSnapshot.Parser.ParseFrom(newest.Content)));

        var (snapshotTurn, hasGap) = (turn, false);
        var last = await database.ReadAsync(db =>
            db.ReadValueAsync<long?>($"SELECT MAX(sequence_number) FROM journal WHERE persistence_id = {Id}", cancellationToken));
        await foreach (var page in journal.ReadPagesAsync(turn, last ?? 0, cancellationToken))
        {
            foreach (var (number, content) in page)
            {
                hasGap |= number != turn + 1;
                loop.Replay(Turn.Read(content));
                turn = number;
            }
        }

        // Without a newer snapshot, the gap is one that a failover has left, and the live coordinator has passed it too.
        if ((hasGap || turn < last) && journal.HasSnapshotAfter(snapshotTurn)) return null;

        return queue.OpenTasks.Select(task => task.Info).Concat(loop.Unstored.All).DistinctBy(task => task.Request.Id).ToDictionary(task => task.Request.Id);
    }
}
