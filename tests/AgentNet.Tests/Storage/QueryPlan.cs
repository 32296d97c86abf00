using AgentNet.Storage;
using LinqToDB.Data;
using LinqToDB.Mapping;

namespace AgentNet.Tests.Storage;

internal static class QueryPlan
{
    /// <summary>Runs a query, and returns the steps in which SQLite does so.</summary>
    public static Task<List<string>> ReadAsync(Database database, Func<DataConnection, Task> query) => database.ReadAsync(async db =>
    {
        db.InlineParameters = true;
        await query(db);
        return (await db.QueryToListAsync<Step>("EXPLAIN QUERY PLAN " + db.LastQuery)).ConvertAll(step => step.Detail);
    });

    private sealed class Step
    {
        [Column("detail")] public string Detail { get; init; } = "";
    }
}
