using AgentNet.Orchestration.Schedules;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>The table of all schedules.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScheduleStore(Database database)
{
    // The clocks of two nodes differ.
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);

    internal Task<ScheduleRow?> FindAsync(string id, CancellationToken cancellationToken) =>
        database.ReadAsync(db => db.GetTable<ScheduleRow>().FirstOrDefaultAsync(row => row.Id == id, cancellationToken));

    /// <summary>Confirms a schedule that is already as a client wants it. Returns false if it has changed since it was read.</summary>
    internal Task<bool> TryConfirmAsync(ScheduleRow known, CancellationToken cancellationToken) => database.ReadConfirmedAsync(
        db => db.GetTable<ScheduleRow>().AnyAsync(row => row.Id == known.Id && row.Revision == known.Revision, cancellationToken),
        isSame => isSame,
        cancellationToken);

    /// <param name="tenant">Empty for all tenants.</param>
    internal Task<List<ScheduleRow>> FindAllAsync(string tenant, CancellationToken cancellationToken) =>
        database.ReadAsync(db => db.GetTable<ScheduleRow>().Where(row => tenant == "" || row.Tenant == tenant).ToListAsync(cancellationToken));

    internal Task<List<ScheduleRow>> FindDeclaredAsync(string service, CancellationToken cancellationToken) =>
        database.ReadAsync(db => db.GetTable<ScheduleRow>().Where(row => row.Service == service).ToListAsync(cancellationToken));

    /// <summary>Returns schedules that are late, or whose tasks have failed before.</summary>
    internal Task<List<ScheduleRow>> FindTroubledAsync(DateTimeOffset late, int limit, CancellationToken cancellationToken)
    {
        var time = late.ToUnixTimeMilliseconds();
        return database.ReadAsync(db => db.GetTable<ScheduleRow>()
            .Where(row => row.IsPaused == 0 && (row.Failures > 0 || (row.NextAt > 0 && row.NextAt < time)))
            .OrderBy(row => row.Id).Take(limit).ToListAsync(cancellationToken));
    }

    internal Task<int> CountAsync(string tenant, CancellationToken cancellationToken) =>
        database.ReadAsync(db => db.GetTable<ScheduleRow>().CountAsync(row => row.Tenant == tenant, cancellationToken));

    /// <summary>Returns schedules that are due. Also returns those that have run in the future: the clock was wrong then, and has been set back.</summary>
    /// <param name="after">The last id of the previous part.</param>
    internal Task<List<ScheduleRow>> FindDueAsync(DateTimeOffset now, string after, int limit, CancellationToken cancellationToken)
    {
        var (time, future) = (now.ToUnixTimeMilliseconds(), (now + ClockTolerance).ToUnixTimeMilliseconds());
        return database.ReadAsync(db => db.GetTable<ScheduleRow>()
            .Where(row => row.NextAt > 0 && (row.NextAt <= time || row.LastAt > future) && string.Compare(row.Id, after) > 0)
            .OrderBy(row => row.Id).Take(limit).ToListAsync(cancellationToken));
    }

    /// <summary>Adds a schedule, or changes the definition of the one that the caller has read.</summary>
    /// <returns>Whether no other client was faster.</returns>
    internal async Task<bool> TrySaveAsync(ScheduleRow row, ScheduleRow? known, CancellationToken cancellationToken)
    {
        var save = known is null
            ? (Statement)$"""
                INSERT INTO schedules(id, tenant, service, revision, is_paused, definition, next_at, last_at, last_task, failures, problem)
                VALUES ({row.Id}, {row.Tenant}, {row.Service}, 1, {row.IsPaused}, {row.Definition}, {row.NextAt}, 0, '', 0, {row.Problem}) ON CONFLICT DO NOTHING
                """
            : $"""
                UPDATE schedules SET service = {row.Service}, revision = {known.Revision + 1}, is_paused = {row.IsPaused}, definition = {row.Definition}, next_at = {row.NextAt}, failures = {row.Failures}, problem = {row.Problem}
                WHERE id = {row.Id} AND revision = {known.Revision} AND next_at = {known.NextAt}
                """;
        return await database.WriteAsync([save], cancellationToken) == 1;
    }

    /// <summary>Stores how far schedules have come, except those that were changed meanwhile or that another manager has handled.</summary>
    internal Task SaveProgressAsync(IEnumerable<(ScheduleRow Before, ScheduleRow After)> handled, CancellationToken cancellationToken) => database.WriteAsync(
        [.. handled.Select(one => (Statement)$"""
            UPDATE schedules SET next_at = {one.After.NextAt}, last_at = {one.After.LastAt}, last_task = {one.After.LastTask}, failures = {one.After.Failures}, problem = {one.After.Problem}
            WHERE id = {one.Before.Id} AND revision = {one.Before.Revision} AND next_at = {one.Before.NextAt}
            """)],
        cancellationToken);

    /// <summary>Notes a task that a client has started by hand, so that the next one does not overlap it.</summary>
    internal Task SaveRunAsync(string id, string taskId, CancellationToken cancellationToken) =>
        database.WriteAsync([$"UPDATE schedules SET last_task = {taskId}, problem = {Array.Empty<byte>()} WHERE id = {id}"], cancellationToken);

    internal async Task<bool> DeleteAsync(string id, CancellationToken cancellationToken) =>
        await database.WriteAsync([$"DELETE FROM schedules WHERE id = {id}"], cancellationToken) > 0;
}
