using AgentNet.Audit;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;

namespace AgentNet.Storage.Audit;

/// <summary>Searches the audit log. Most of its indexes contain only the rows that meet a condition, which a query must repeat to use them.</summary>
internal static class AuditSearch
{
    // A period with more rows than this is not worth finding its bounds.
    private const int MaxRowsOfPeriod = 10_000;

    /// <summary>Returns the rows that match, newest first.</summary>
    public static async Task<List<AuditRow>> FindAsync(DataConnection db, FindAudit query, CancellationToken cancellationToken)
    {
        var rows = db.GetTable<AuditRow>().AsQueryable();
        if (query.Since is not null || query.Until is not null) rows = await FilterByTimeAsync(rows, query, cancellationToken);
        if (query.BeforeNumber is { } number) rows = rows.Where(row => row.Number < number);
        if (query.Target != "") rows = rows.Where(row => row.Target == query.Target && row.Target != "");
        if (query.Outcome == AuditEntry.Done) rows = rows.Where(row => row.Outcome == AuditEntry.Done);
        else if (query.Outcome != "") rows = rows.Where(row => row.Outcome == query.Outcome && row.Outcome != AuditEntry.Done);
        if (query.Client != "") rows = rows.Where(row => row.Client == query.Client && row.Client != "");
        if (query.Tenant != "") rows = rows.Where(row => row.Tenant == query.Tenant && row.Tenant != "");
        if (query.Action == "") return await ReadNewestAsync(rows);

        var found = new List<AuditRow>();
        foreach (var action in await FindActionsAsync(db, query.Action, cancellationToken))
        {
            found.AddRange(await ReadNewestAsync(action == AuditRow.TasksEnded
                ? rows.Where(row => row.Action == AuditRow.TasksEnded)
                : rows.Where(row => row.Action == action && row.Action != AuditRow.TasksEnded)));
        }

        return [.. found.OrderByDescending(row => row.Number).Take(query.Limit)];

        Task<List<AuditRow>> ReadNewestAsync(IQueryable<AuditRow> some) =>
            some.OrderByDescending(row => row.Number).Take(query.Limit).ToListAsync(cancellationToken);
    }

    /// <summary>Each node writes the time of its own clock, so the order of the times is not quite that of the numbers.</summary>
    private static async Task<IQueryable<AuditRow>> FilterByTimeAsync(IQueryable<AuditRow> all, FindAudit query, CancellationToken cancellationToken)
    {
        var (since, until) = (query.Since?.ToUnixTimeMilliseconds() ?? long.MinValue, query.Until?.ToUnixTimeMilliseconds() ?? long.MaxValue);
        var period = all.Where(row => row.At >= since && row.At < until);
        var numbers = await period.OrderBy(row => row.At).Select(row => row.Number).Take(MaxRowsOfPeriod).ToListAsync(cancellationToken);
        var (first, last) = numbers.Count switch { 0 => (0, -1), MaxRowsOfPeriod => (0, long.MaxValue), _ => (numbers.Min(), numbers.Max()) };

        // With the plain column, the database might read the whole period to sort it.
        return all.Where(row => row.Number >= first && row.Number <= last && Math.Abs(row.At) >= since && Math.Abs(row.At) < until);
    }

    /// <summary>Returns the actions that a name stands for. The query jumps from one action to the next in the index.</summary>
    private static async Task<IEnumerable<string>> FindActionsAsync(DataConnection db, string name, CancellationToken cancellationToken)
    {
        var others = await db.ReadListAsync<string>(
            $"""
            WITH RECURSIVE actions(name) AS (
                SELECT MIN(action) FROM audit WHERE action <> 'tasks.end'
                UNION ALL SELECT (SELECT MIN(action) FROM audit WHERE action <> 'tasks.end' AND action > name) FROM actions WHERE name IS NOT NULL)
            SELECT name FROM actions WHERE name IS NOT NULL
            """,
            cancellationToken);
        return others.Append(AuditRow.TasksEnded).Where(action => action == name || action.StartsWith($"{name}.", StringComparison.Ordinal));
    }
}
