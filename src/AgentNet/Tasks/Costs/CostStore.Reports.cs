using System.Data.Common;
using AgentNet.Costs;
using AgentNet.Storage;
using LinqToDB.Data;

namespace AgentNet.Tasks.Costs;

/// <summary>Reads the sums.</summary>
internal sealed partial class CostStore
{
    // A sum of integers can overflow, and the two databases would return different types for it.
    private static readonly SqlPart Sums = new("""
        SUM(CAST(requests AS DOUBLE PRECISION)), SUM(CAST(input_tokens AS DOUBLE PRECISION)) AS all_input, SUM(CAST(cached_tokens AS DOUBLE PRECISION)),
        SUM(CAST(output_tokens AS DOUBLE PRECISION)), SUM(CAST(reasoning_tokens AS DOUBLE PRECISION)), SUM(CAST(cost AS DOUBLE PRECISION)) AS all_cost,
        SUM(CAST(estimated_requests AS DOUBLE PRECISION)), SUM(CAST(unpriced_requests AS DOUBLE PRECISION)),
        SUM(CAST(unconfirmed_requests AS DOUBLE PRECISION)), SUM(CAST(unconfirmed_tokens AS DOUBLE PRECISION)), SUM(CAST(unconfirmed_cost AS DOUBLE PRECISION))
        """);

    public Task<CostReport> ReadAsync(CostQuery query, CancellationToken cancellationToken = default) =>
        database.ReadAsync(db => Task.Run(() => Read(db, query), cancellationToken));

    private CostReport Read(DataConnection db, CostQuery query)
    {
        var (first, last) = (CostUnits.DayOf(query.FirstDay), CostUnits.DayOf(query.LastDay));
        var (tenant, label) = (ToColumn(query.Tenant), ToColumn(query.Label));

        // The total comes first: a write between the two queries would otherwise show as a rest.
        var days = db.ReadList(
            row => new CostDay(CostUnits.DateOf(row.GetInt64(0)), CostSums.Read(row, 1)),
            $"""
            SELECT day, {Sums} FROM costs WHERE dimension = {CostQuery.ByTenant} AND day >= {first} AND day <= {last} AND ({tenant} = '' OR tenant = {tenant})
            GROUP BY day ORDER BY day
            """);
        var (columns, groups) = GroupsOf(query.By);
        var (weeksBegin, weeksEnd) = query.By == CostQuery.ByPerson ? FindWholeWeeks(first, last) : (last + 1, last + 1);
        var found = db.ReadList(
            ReadRow,
            $"""
            SELECT {columns}, {Sums} FROM costs
            WHERE ((dimension = {query.By} AND day >= {first} AND day < {weeksBegin})
                    OR (dimension = {WeekOfPerson} AND day >= {weeksBegin} AND day < {weeksEnd})
                    OR (dimension = {query.By} AND day >= {weeksEnd} AND day <= {last}))
                AND ({tenant} = '' OR tenant = {tenant})
                AND ({label} = '' OR name = {label} OR substr(name, 1, length({label}) + 1) = {label + "="})
            GROUP BY {groups} ORDER BY all_cost DESC, all_input DESC, 1, 2 LIMIT {query.Limit + 1}
            """);

        var total = days.Aggregate(CostSums.None, (sum, day) => sum.Plus(day.Sums));
        var rows = found.Take(query.Limit).ToList();
        var rest = rows.Aggregate(total, (sum, row) => sum.Plus(row.Sums, -1));
        var hasRest = query is not { By: CostQuery.ByLabel, Label: "" } && (rest.Requests > 0 || rest.UnconfirmedRequests > 0);
        return new CostReport(query.By, query.FirstDay, query.LastDay, rows, found.Count > rows.Count, hasRest ? rest : null, total, days);

        CostRow ReadRow(DbDataReader row) => new(row.GetString(0), tenant == "" && row.GetString(1) is { Length: > 0 } own ? own : null, CostSums.Read(row, 2));
    }

    /// <summary>Returns the first day of the whole weeks in a period, and the day after them. This week is whole: its other days are empty.</summary>
    private (int Begin, int End) FindWholeWeeks(int first, int last)
    {
        var reachesToday = last >= CostUnits.DayOf(database.Clock.GetUtcNow().ToUnixTimeMilliseconds());
        var (begin, end) = ((first + Week - 1) / Week * Week, (last + (reachesToday ? Week : 1)) / Week * Week);
        return begin < end ? (begin, end) : (last + 1, last + 1);
    }

    private static (SqlPart Columns, SqlPart Groups) GroupsOf(string dimension)
    {
        if (dimension == CostQuery.ByTenant) return (new("tenant, ''"), new("tenant"));
        if (dimension == CostQuery.ByPerson) return (new("person, tenant"), new("person, tenant"));
        return (new("name, ''"), new("name"));
    }
}
