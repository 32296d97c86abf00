using AgentNet.Messages;
using AgentNet.Scores;
using AgentNet.Storage;
using LinqToDB.Mapping;

namespace AgentNet.AI.Evaluation.Scores;

/// <summary>Keeps one score for each task and name. Its rows have no content, and name no person.</summary>
internal sealed class ScoreStore(Database database)
{
    private const double Million = 1_000_000;

    /// <summary>Adds a score, or replaces the one with the same name.</summary>
    /// <param name="taskId">The stored id of the task, with its tenant.</param>
    public Task SaveAsync(string taskId, TaskInfo task, TaskScore score, CancellationToken cancellationToken)
    {
        var version = task.Attempts.LastOrDefault()?.Version ?? "";
        var value = (long)Math.Round(score.Value * Million);
        Statement save = $"""
            INSERT INTO scores(task_id, name, source, value, capability, version, ended_at)
            VALUES ({taskId}, {score.Name}, {(long)score.Source}, {value}, {task.Request.Capability}, {version}, {task.EndedAt})
            ON CONFLICT (task_id, name) DO UPDATE SET
                source = excluded.source, value = excluded.value, capability = excluded.capability, version = excluded.version, ended_at = excluded.ended_at
            """;
        return database.WriteAsync([save], cancellationToken);
    }

    public Task DeleteAsync(string taskId, string name, CancellationToken cancellationToken) =>
        database.WriteAsync([$"DELETE FROM scores WHERE task_id = {taskId} AND name = {name}"], cancellationToken);

    public Task DeleteAsync(DateTimeOffset endedBefore, CancellationToken cancellationToken) =>
        database.WriteAsync([$"DELETE FROM scores WHERE ended_at < {endedBefore.ToUnixTimeMilliseconds()}"], cancellationToken);

    /// <param name="endedAt">Tells the task from an expired one with the same id, whose scores may not be deleted yet.</param>
    public async Task<List<TaskScore>> FindAsync(string taskId, long endedAt, CancellationToken cancellationToken)
    {
        var rows = await database.ReadAsync(db => db.ReadListAsync<Row>(
            $"SELECT name, source, value FROM scores WHERE task_id = {taskId} AND ended_at = {endedAt}", cancellationToken));
        return [.. rows.OrderBy(row => row.Name, StringComparer.Ordinal).Select(row => new TaskScore(row.Name, row.Value / Million, (ScoreSource)row.Source))];
    }

    /// <summary>Sums the scores of the tasks of all tenants that have ended since a time.</summary>
    public Task<List<ScoreSums>> SumAsync(DateTimeOffset since, CancellationToken cancellationToken) => SumAsync(since, new SqlPart("''"), cancellationToken);

    /// <summary>Does the same as <see cref="SumAsync(DateTimeOffset, CancellationToken)"/> for each tenant.</summary>
    public Task<List<ScoreSums>> SumByTenantAsync(DateTimeOffset since, CancellationToken cancellationToken)
    {
        var end = database.IsPostgres ? "strpos(task_id, '~')" : "instr(task_id, '~')";
        return SumAsync(since, new SqlPart($"CASE WHEN {end} > 0 THEN substr(task_id, 1, {end} - 1) ELSE '' END"), cancellationToken);
    }

    /// <summary>Whether tasks of users have ended since a time that belong to another tenant than this one, or to none.</summary>
    public Task<bool> HasOtherTenantsAsync(string tenant, DateTimeOffset since, CancellationToken cancellationToken) => database.ReadAsync(async db =>
        await db.ReadValueAsync<long>(
            $"""
            SELECT COUNT(*) FROM (
                SELECT 1 FROM tasks WHERE tenant <> {tenant} AND ended_at >= {since.ToUnixTimeMilliseconds()} AND capability NOT LIKE '.%' LIMIT 1) others
            """,
            cancellationToken) > 0);

    private Task<List<ScoreSums>> SumAsync(DateTimeOffset since, SqlPart tenant, CancellationToken cancellationToken) => database.ReadAsync(db => Task.Run(
        () => db.ReadList(
            row => new ScoreSums(
                row.GetString(0), row.GetString(1), row.GetString(2), row.GetInt64(4), row.GetDouble(5) / Million, row.GetDouble(6) / Million / Million)
            {
                Tenant = row.GetString(3),
            },
            $"""
            SELECT capability, version, name, CAST({tenant} AS TEXT), COUNT(*),
                SUM(CAST(value AS DOUBLE PRECISION)), SUM(CAST(value AS DOUBLE PRECISION) * value)
            FROM scores WHERE ended_at >= {since.ToUnixTimeMilliseconds()} GROUP BY 1, 2, 3, 4 ORDER BY 1, 2, 3, 4
            """),
        cancellationToken));

    private sealed class Row
    {
        [Column("name")] public string Name { get; init; } = "";
        [Column("source")] public long Source { get; init; }
        [Column("value")] public long Value { get; init; }
    }
}
