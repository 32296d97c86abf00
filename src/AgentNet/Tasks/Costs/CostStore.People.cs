using AgentNet.Costs;
using AgentNet.People;
using AgentNet.Storage;

namespace AgentNet.Tasks.Costs;

/// <summary>Reads the sums of one person.</summary>
internal sealed partial class CostStore
{
    /// <summary>Returns a report with days and their total, and without rows.</summary>
    public async Task<CostReport> ReadPersonAsync(string tenant, string person, DateOnly firstDay, DateOnly lastDay, CancellationToken cancellationToken)
    {
        // Without the joined text, the database may prefer the primary key, and read the days of all people.
        var days = await database.ReadAsync(db => Task.Run(
            () => db.ReadList(
                row => new CostDay(CostUnits.DateOf(row.GetInt64(0)), CostSums.Read(row, 1)),
                $"""
                SELECT day, {Sums} FROM costs
                WHERE person = {ToColumn(person, PersonId.MaxLength)} AND person <> '' AND tenant = {tenant} AND dimension || '' = {CostQuery.ByPerson}
                    AND day >= {CostUnits.DayOf(firstDay)} AND day <= {CostUnits.DayOf(lastDay)}
                GROUP BY day ORDER BY day
                """),
            cancellationToken));
        var total = days.Aggregate(CostSums.None, (sum, day) => sum.Plus(day.Sums));
        return new CostReport(CostQuery.ByPerson, firstDay, lastDay, Rows: [], HasMore: false, Rest: null, total, days);
    }
}
