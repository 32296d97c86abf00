using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tenants;
using LinqToDB.Data;

namespace AgentNet.Tasks.Waits;

/// <summary>
/// The table "signal_waits", which lists the signals that sleeping tasks wait for. A new signal marks the tasks that wait for it. A task that begins to
/// wait looks for signals that were sent a moment before.
/// </summary>
internal sealed class SignalTables(Database database)
{
    private const int RowsAtOnce = 500;

    // On PostgreSQL, a wait and a signal that are stored at the same time would not see each other. Signals of different topics need not wait for
    // each other. SQLite has one writer at a time anyway.
    private Statement[] LockWaits => database.IsPostgres ? [$"SELECT pg_advisory_xact_lock({database.LockKey(2)})"] : [];

    /// <summary>Returns the numbers of sleeping tasks for which there is a signal. A task that waits for several signals can be in the list more than once.</summary>
    public static Task<List<long>> FindWakingAsync(DataConnection db, int limit) =>
        db.ReadRowsAsync($"SELECT task_number FROM signal_waits WHERE signal <> '' LIMIT {limit}", row => row.GetInt64(0));

    /// <summary>Returns the same for tasks in the coordinator's memory. These wake also if it has no room for others, since only that makes room.</summary>
    public static Task<List<long>> FindWakingInMemoryAsync(DataConnection db) => db.ReadRowsAsync(
        $"SELECT task_number FROM signal_waits WHERE signal <> '' AND NOT EXISTS (SELECT 1 FROM tasks WHERE number = task_number) LIMIT {RowsAtOnce}",
        row => row.GetInt64(0));

    /// <summary>Adds the signals that these sleeping tasks wait for, in the transaction that stores the tasks.</summary>
    public IEnumerable<Statement> AddWaits(IReadOnlyList<TaskInfo> sleeping)
    {
        var waits = from task in sleeping
                    from topic in task.AwaitedSignals.Distinct()
                    let tenant = TenantId.TenantOf(task.Request.Id)
                    select new object[] { TenantId.Add(tenant, topic), task.Number, task.Request.Id, tenant };
        var parts = waits.Chunk(RowsAtOnce).ToList();
        if (parts.Count == 0) return [];

        var numbers = sleeping.Where(task => task.AwaitedSignals.Count > 0).Select(task => task.Number).ToList();
        return
        [
            .. RemoveWaits(numbers),
            .. parts.Select(rows => (Statement)$"INSERT INTO signal_waits(topic, task_number, task_id, tenant) VALUES {rows}"),
            .. numbers.Chunk(RowsAtOnce).Select(some => Mark(some, database.Clock.GetUtcNow())),
        ];
    }

    /// <summary>Removes the waits of tasks that are awake or have ended.</summary>
    public IEnumerable<Statement> RemoveWaits(IReadOnlyCollection<long> numbers) =>
        numbers.Count == 0 ? [] : [.. LockWaits, .. numbers.Chunk(RowsAtOnce).Select(some => (Statement)$"DELETE FROM signal_waits WHERE task_number IN ({some})")];

    /// <summary>Marks tasks for which there is a signal already, apart from signals for all that they have received.</summary>
    internal static Statement Mark(IEnumerable<long> numbers, DateTimeOffset now) =>
        $"""
        UPDATE signal_waits SET signal = COALESCE((
            SELECT MIN(signals.id) FROM signals
            WHERE signals.topic = signal_waits.topic AND signals.taken_by = '' AND signals.kept_until > {now.ToUnixTimeMilliseconds()}
                AND NOT EXISTS (SELECT 1 FROM payloads WHERE payloads.owner = signal_waits.task_id AND payloads.hash = 'signal ' || signals.id)), '')
        WHERE signal = '' AND task_number IN ({numbers})
        """;

    /// <summary>Marks the tasks that get new signals: all that wait for a signal, or the one that has waited the longest.</summary>
    internal IEnumerable<Statement> Mark(List<SignalRow> signals)
    {
        // The locks are sorted, so that two transactions cannot wait for each other.
        if (database.IsPostgres)
        {
            yield return $"""
                SELECT pg_advisory_xact_lock_shared({database.LockKey(2)}), pg_advisory_xact_lock(3, hash)
                FROM (SELECT hashtext(unnest(ARRAY[{signals.Select(signal => signal.Topic)}])) AS hash ORDER BY hash) AS topics
                """;
        }

        foreach (var signal in signals.Where(signal => signal.ForAll > 0))
            yield return $"UPDATE signal_waits SET signal = {signal.Id} WHERE topic = {signal.Topic}";

        // The second signal of a topic must see which task the first one has marked, so it is in the next statement.
        var numbered = signals.Where(signal => signal.ForAll == 0).GroupBy(signal => signal.Topic).SelectMany(topic => topic.Index());
        foreach (var round in numbered.GroupBy(signal => signal.Index, object[] (signal) => [signal.Item.Id, signal.Item.Topic]))
        {
            yield return $"""
                WITH sent(id, topic) AS (VALUES {new SqlRows(round)})
                UPDATE signal_waits SET signal = sent.id FROM sent
                WHERE signal_waits.topic = sent.topic
                    AND task_number = (SELECT MIN(task_number) FROM signal_waits AS waits WHERE waits.topic = sent.topic AND signal = '')
                """;
        }
    }
}
