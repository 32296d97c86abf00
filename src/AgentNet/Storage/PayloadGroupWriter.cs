using System.Collections.Concurrent;

namespace AgentNet.Storage;

/// <summary>
/// Adds the payloads of all callers that wait for each other to PostgreSQL with one statement. A transaction for each would cost the node and the
/// server several times as much. It handles only the usual case: after any failure, each caller must write on its own.
/// </summary>
internal sealed class PayloadGroupWriter(Database database)
{
    private const int MaxGroupBytes = 1 << 20;

    // The owners come first, for the same reason as PayloadStore.NoteWrite. They are sorted, so that two groups cannot wait for each other.
    private const string Sql = """
        WITH owners AS (
            INSERT INTO payload_owners(owner, written_at, writes) SELECT DISTINCT owner, @p0, 1 FROM unnest(@p1) AS owner ORDER BY owner
            ON CONFLICT (owner) DO UPDATE SET written_at = excluded.written_at, writes = payload_owners.writes + 1 RETURNING 1),
        added AS (SELECT * FROM unnest(@p1, @p2, @p3, @p4) AS given(owner, hash, content, must_be_new) WHERE (SELECT COUNT(*) FROM owners) > 0),
        repeatable AS (INSERT INTO payloads(owner, hash, content) SELECT owner, hash, content FROM added WHERE NOT must_be_new ON CONFLICT DO NOTHING)
        INSERT INTO payloads(owner, hash, content) SELECT owner, hash, content FROM added WHERE must_be_new
        """;

    private readonly ConcurrentQueue<Write> _waiting = [];

    // With two, one group that waits for a lock does not stop all tasks of the node.
    private readonly SemaphoreSlim _turns = new(2);

    /// <returns>False if the group has failed. The rows may be stored nevertheless, if only the answer was lost.</returns>
    public Task<bool> TryAddAsync(IReadOnlyList<Row> rows, CancellationToken cancellationToken)
    {
        var write = new Write(rows, cancellationToken);
        _waiting.Enqueue(write);
        _ = TakeTurnAsync();
        return write.Task.WaitAsync(cancellationToken);
    }

    private async Task TakeTurnAsync()
    {
        await _turns.WaitAsync();

        // An earlier turn may have taken all writes.
        var group = TakeGroup();
        var isStored = false;
        try
        {
            if (group.Count > 0) await database.WriteAsync([ToStatement([.. group.SelectMany(write => write.Rows)])]);
            isStored = true;
        }
        catch (Exception)
        {
            // Each caller meets the failure again, unless it concerned another one.
        }

        _turns.Release();
        foreach (var write in group) write.SetResult(isStored);
    }

    private List<Write> TakeGroup()
    {
        List<Write> group = [];
        for (var bytes = 0L; bytes < MaxGroupBytes && _waiting.TryDequeue(out var write);)
        {
            if (write.Cancellation.IsCancellationRequested) continue;

            group.Add(write);
            bytes += write.Rows.Sum(row => (long)row.Content.Length);
        }

        return group;
    }

    private Statement ToStatement(Row[] rows)
    {
        object[] columns =
        [
            Array.ConvertAll(rows, row => row.Owner), Array.ConvertAll(rows, row => row.Name),
            Array.ConvertAll(rows, row => row.Content), Array.ConvertAll(rows, row => row.MustBeNew),
        ];
        return Statement.Create(Sql, [database.Clock.GetUtcNow().ToUnixTimeMilliseconds(), .. columns], rows: [], isCondition: false);
    }

    /// <param name="Content">As it is stored, so encrypted if the network does that.</param>
    /// <param name="MustBeNew">Whether the group fails if the row exists. Otherwise the existing one stays.</param>
    internal readonly record struct Row(string Owner, string Name, byte[] Content, bool MustBeNew);

    private sealed class Write(IReadOnlyList<Row> rows, CancellationToken cancellation)
        : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public IReadOnlyList<Row> Rows => rows;

        public CancellationToken Cancellation => cancellation;
    }
}
