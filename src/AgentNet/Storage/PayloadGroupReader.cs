using System.Data.Common;
using AgentNet.Common;
using AgentNet.Storage.Postgres;

namespace AgentNet.Storage;

/// <summary>Reads ranges of payloads, with one query for all callers that wait for each other.</summary>
internal sealed class PayloadGroupReader(Database database)
{
    // OFFSET keeps the planner from joining in another way. The subqueries hide the number of ranges, or each number would get a plan of its own.
    private const string PostgresSql = """
        SELECT place, hash, content FROM unnest((SELECT $1), (SELECT $2), (SELECT $3)) WITH ORDINALITY AS wanted(owner, low, high, place),
            LATERAL (SELECT hash, content FROM payloads WHERE owner = wanted.owner AND hash >= low AND hash < high OFFSET 0) AS found
        """;

    private readonly Batcher<Range, List<PayloadRow>> _reads = new(ranges => ReadAllAsync(database, ranges));

    /// <summary>Returns the rows from a name on and before another one, in the ordinal order of their names. Their content is as it is stored.</summary>
    public Task<List<PayloadRow>> ReadAsync(string owner, string first, string end, CancellationToken cancellationToken) =>
        _reads.SendAsync(new Range(owner, first, end), cancellationToken);

    private static async Task<List<PayloadRow>[]> ReadAllAsync(Database database, List<Range> ranges)
    {
        var rows = await (database.IsPostgres ? database.ReadPreparedAsync(ToPostgres(ranges), Read) : database.ReadRowsAsync(ToSqlite(ranges), Read));
        var byPlace = rows.ToLookup(found => found.Place, found => found.Row);
        return [.. ranges.Select((_, index) => byPlace[index + 1].OrderBy(row => row.Hash, StringComparer.Ordinal).ToList())];

        static (long Place, PayloadRow Row) Read(DbDataReader row) =>
            (row.GetInt64(0), new PayloadRow { Hash = row.GetString(1), Content = row.GetFieldValue<byte[]>(2) });
    }

    private static Statement ToPostgres(List<Range> ranges) => Statement.Prepare(
        PostgresSql, ranges.ConvertAll(range => range.Owner), ranges.ConvertAll(range => range.First), ranges.ConvertAll(range => range.End));

    private static Statement ToSqlite(List<Range> ranges) =>
        $"""
        SELECT column1, hash, content
        FROM (VALUES {new SqlRows(ranges.Select(object[] (range, index) => [index + 1, range.Owner, range.First, range.End]))})
        CROSS JOIN payloads ON owner = column2 AND hash >= column3 AND hash < column4
        """;

    private readonly record struct Range(string Owner, string First, string End);
}
