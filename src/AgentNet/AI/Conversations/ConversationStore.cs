using AgentNet.Agents;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Tasks.Store;
using LinqToDB;
using LinqToDB.Async;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage;

/// <summary>Finds conversations, most of which are only in the store, and deletes the content of a conversation from every table.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class ConversationStore(Database database)
{
    private const string Prefix = SystemNames.AgentJournalPrefix;
    private const int BatchSize = 500;

    // All writes wait while the file is written anew.
    private const int MaxRewrittenBytes = 16 << 20;

    private readonly AuditStore _audit = new(database);

    /// <summary>Whether a payload of a conversation is needed although its journal does not name it.</summary>
    internal static bool IsBesideJournal(string payload) => TranscriptStore.Owns(payload) || PromptStore.Owns(payload);

    /// <summary>Returns the given conversations whose last turn is older than this.</summary>
    internal Task<List<string>> FindIdleAsync(IEnumerable<string> agentIds, DateTimeOffset before, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var idle = new List<string>();
        foreach (var id in agentIds)
        {
            var lastAt = await db.ReadValueAsync<long?>(
                $"SELECT created FROM journal WHERE persistence_id = {Prefix + id} ORDER BY sequence_number DESC LIMIT 1", cancellationToken);
            if (lastAt < before.UtcTicks) idle.Add(id);
        }

        return idle;
    });

    /// <summary>Deletes what the agent remembers of a conversation.</summary>
    public Task DeleteMemoryAsync(string agentId) => database.WriteAsync(
    [
        $"DELETE FROM journal WHERE persistence_id = {Prefix + agentId}",
        $"DELETE FROM snapshot WHERE persistence_id = {Prefix + agentId}",
        $"DELETE FROM conversations WHERE id = {agentId}",
        $"DELETE FROM dead_letters WHERE agent = {agentId} OR sender = {agentId}",

        // In the order in which payloads are stored. If an attempt stores one at this moment, the PayloadCleaner deletes it later.
        $"DELETE FROM payload_owners WHERE owner = {agentId}",
        $"DELETE FROM payloads WHERE owner = {agentId}",
    ]);

    /// <summary>Returns the names of payloads that were stored for an agent before this time.</summary>
    internal Task<List<string>> FindPayloadsAsync(string agentId, DateTimeOffset before) => database.ReadAsync(async db =>
    {
        var owner = PayloadStore.OwnerOf(agentId);
        var names = await db.GetTable<PayloadRow>().Where(row => row.Owner == owner).Select(row => row.Hash).ToListAsync();

        // Earlier versions did not record the time: it was before the last entry in the agent's journal, or at most a moment after it.
        var isOld = names.Exists(name => PayloadStore.TimeOf(name) is null)
            && await db.ReadValueAsync<long>($"SELECT MAX(created) FROM journal WHERE persistence_id = {Prefix + agentId}", default) < before.UtcTicks;
        return names.FindAll(name => PayloadStore.TimeOf(name) is { } time ? time < before : isOld);
    });

    internal async Task DeletePayloadsAsync(string agentId, IReadOnlyCollection<string> names)
    {
        foreach (var some in names.Chunk(BatchSize))
            await database.WriteAsync([$"DELETE FROM payloads WHERE owner = {PayloadStore.OwnerOf(agentId)} AND hash IN ({some})"]);
    }

    /// <summary>Returns the given agents that have any memory in the store.</summary>
    internal Task<HashSet<string>> FindExistingAsync(IEnumerable<string> agentIds, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var existing = new HashSet<string>();
        foreach (var id in agentIds)
        {
            var count = await db.ReadValueAsync<long>(
                $"""
                SELECT (SELECT COUNT(*) FROM (SELECT 1 FROM journal WHERE persistence_id = {Prefix + id} LIMIT 1) j)
                    + (SELECT COUNT(*) FROM (SELECT 1 FROM snapshot WHERE persistence_id = {Prefix + id} LIMIT 1) s)
                """,
                cancellationToken);
            if (count > 0) existing.Add(id);
        }

        return existing;
    });

    /// <summary>Returns the ended tasks of a conversation, with all their sub-tasks.</summary>
    public Task<List<string>> FindTasksAsync(string agentId, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        // The second condition lets the database use the index, which has the same one.
        var found = await db.ReadListAsync<string>($"SELECT id FROM tasks WHERE agent = {agentId} AND agent LIKE '%@%'", cancellationToken);
        return await AddSubTasksAsync(db, found, cancellationToken);
    });

    /// <summary>Returns the ended tasks of a conversation that other tasks have asked for: their numbers, by the ids of their parents.</summary>
    internal async Task<ILookup<string, long>> FindCallsAsync(string agentId, CancellationToken cancellationToken)
    {
        var calls = await database.ReadAsync(db => db.ReadListAsync<TaskRow>(
            $"SELECT number, parent_id FROM tasks WHERE agent = {agentId} AND agent LIKE '%@%' AND parent_id <> ''", cancellationToken));
        return calls.ToLookup(row => row.ParentId, row => row.Number);
    }

    /// <summary>Deletes the ended tasks of a conversation, with all their sub-tasks. Returns their ids.</summary>
    public async Task<List<string>> DeleteTasksAsync(string agentId, CancellationToken cancellationToken)
    {
        var found = await FindTasksAsync(agentId, cancellationToken);
        await DeleteTasksAsync(found, cancellationToken);
        return found;
    }

    public async Task DeleteTasksAsync(IEnumerable<string> taskIds, CancellationToken cancellationToken)
    {
        await _audit.ForgetTasksAsync(taskIds, cancellationToken);
        foreach (var some in taskIds.Chunk(BatchSize))
        {
            await database.WriteAsync(
                [
                    .. TaskCountStore.Subtract(some),
                    $"DELETE FROM payload_owners WHERE owner IN ({some})",
                    $"DELETE FROM payloads WHERE owner IN ({some})",
                    $"DELETE FROM task_needs WHERE owner IN ({some})",
                    $"DELETE FROM scores WHERE task_id IN ({some})",
                    $"DELETE FROM tasks WHERE id IN ({some})",
                ],
                cancellationToken);
        }
    }

    /// <summary>Empties SQLite's write-ahead log, which still contains deleted data.</summary>
    public Task EmptyLogAsync(CancellationToken cancellationToken) => database.IsPostgres ? Task.CompletedTask : TryEmptyLogAsync(cancellationToken);

    /// <summary>Removes deleted data from the files of the database, as far as that is possible while it runs. Returns where it may remain.</summary>
    internal async Task<List<string>> WipeAsync(CancellationToken cancellationToken)
    {
        if (database.IsPostgres) return ["PostgreSQL's files, write-ahead log and standbys, until it reuses the space. No query finds it there."];

        var isRewritten = database.IsLocal && await TryRewriteAsync(cancellationToken);
        var isLogEmpty = await TryEmptyLogAsync(cancellationToken);
        if (!database.IsLocal) return ["The log and the files of each replica, until later writes replace it. No query finds it there."];

        List<string> remains = [];
        if (!isRewritten) remains.Add("Fragments in unused parts of agentnet.db. To remove them, stop the nodes and run: sqlite3 agentnet.db VACUUM");
        if (!isLogEmpty) remains.Add("The file agentnet.db-wal, which a long query was using. Repeat this request.");
        return remains;
    }

    /// <summary>Returns the conversations in which these tasks were turns.</summary>
    internal Task<List<string>> FindConversationsAsync(IEnumerable<string> taskIds, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var agents = new HashSet<string>();
        foreach (var some in taskIds.Chunk(BatchSize))
            agents.UnionWith(await db.GetTable<TaskRow>().Where(row => row.Id.In(some)).Select(row => row.Agent).ToListAsync(cancellationToken));
        return agents.Where(AgentId.IsConversation).ToList();
    });

    /// <summary>Writes a small file anew. SQLite overwrites deleted rows, but not every copy that it has left behind when it moved them.</summary>
    private Task<bool> TryRewriteAsync(CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var size = await db.ReadValueAsync<long>($"SELECT page_count * page_size FROM pragma_page_count, pragma_page_size", cancellationToken);
        if (size > MaxRewrittenBytes) return false;

        try
        {
            await database.RewriteFileAsync(cancellationToken);
            return true;
        }
        catch (SqliteException)
        {
            // For example, the disk has no room for the copy. The answer says what remains.
            return false;
        }
    });

    private Task<bool> TryEmptyLogAsync(CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        // The checkpoint waits for readers, and all writers wait for it. So each attempt gives up quickly.
        await db.ReadValueAsync<int>($"PRAGMA busy_timeout = 200", cancellationToken);
        for (var attempt = 0; attempt < 50; attempt++)
        {
            if (await db.ReadValueAsync<int>($"PRAGMA wal_checkpoint(TRUNCATE)", cancellationToken) == 0) return true;
            await Task.Delay(100, cancellationToken);
        }

        return false;
    });
}
