using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tenants;
using LinqToDB.Data;

namespace AgentNet.Tasks.Store;

/// <summary>
/// Counts the stored tasks of each tenant by state, in the transactions that add and delete them. Each span of task numbers has its own rows, so that the
/// counts can be built span by span with the <see cref="TaskIndexStore"/>. Tasks without a tenant are not counted.
/// </summary>
internal static class TaskCountStore
{
    public const int SpanSize = 4096;

    private const int RowsAtOnce = 500;

    public static IEnumerable<Statement> Add(IEnumerable<TaskRow> tasks) => tasks
        .Where(task => task.Tenant != "")
        .CountBy(task => (task.Tenant, task.State, Span: task.Number / SpanSize))
        .Select(object[] (count) => [count.Key.Tenant, count.Key.State, count.Key.Span, count.Value])
        .Chunk(RowsAtOnce)
        .Select(some => (Statement)$"""
            INSERT INTO task_counts(tenant, state, span, count) VALUES {new SqlRows(some)}
            ON CONFLICT (tenant, state, span) DO UPDATE SET count = task_counts.count + excluded.count
            """);

    /// <summary>Returns the statements with which a transaction begins that deletes these tasks.</summary>
    public static IEnumerable<Statement> Subtract(IEnumerable<string> ids)
    {
        foreach (var some in ids.Where(id => TenantId.TenantOf(id) != "").Chunk(RowsAtOnce))
        {
            // All who change the counts lock the turn first. On PostgreSQL, they could otherwise wait for each other, or subtract a task twice.
            yield return $"UPDATE settings SET value = value WHERE name = {TaskStore.StoredTurn}";
            yield return $"""
                UPDATE task_counts SET count = task_counts.count - deleted.count
                FROM (SELECT tenant, state, number / {SpanSize} AS span, COUNT(*) AS count FROM tasks WHERE id IN ({some}) GROUP BY 1, 2, 3) deleted
                WHERE task_counts.tenant = deleted.tenant AND task_counts.state = deleted.state AND task_counts.span = deleted.span
                """;
            yield return $"DELETE FROM task_counts WHERE count <= 0 AND span IN (SELECT number / {SpanSize} FROM tasks WHERE id IN ({some}))";
        }
    }

    /// <summary>Counts whole spans again.</summary>
    public static Statement[] Rebuild(TaskNumbers numbers) =>
    [
        $"DELETE FROM task_counts WHERE span >= {numbers.Start / SpanSize} AND span < {numbers.End / SpanSize}",
        $"""
        INSERT INTO task_counts(tenant, state, span, count)
        SELECT tenant, state, number / {SpanSize}, COUNT(*) FROM tasks WHERE number >= {numbers.Start} AND number < {numbers.End} AND length(tenant) > 0
        GROUP BY 1, 2, 3
        """,
    ];

    /// <summary>Returns null if the query asks for more than a tenant and a state, or the counts are not complete.</summary>
    public static async Task<long?> FindAsync(DataConnection db, FindTasks query, CancellationToken cancellationToken)
    {
        if (query is not { Tenant: not "", States: [var state] } || !query.Equals(new FindTasks { Tenant = query.Tenant, States = { state } })) return null;
        if (await TaskIndexStore.FindStartAsync(db, cancellationToken) != 0) return null;

        return await db.ReadValueAsync<long>(
            $"SELECT CAST(COALESCE(SUM(count), 0) AS BIGINT) FROM task_counts WHERE tenant = {query.Tenant} AND state = {(long)state}", cancellationToken);
    }
}
