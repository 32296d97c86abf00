using System.Data.Common;
using AgentNet.Common;
using AgentNet.Messaging.Signals;
using AgentNet.Signals;

namespace AgentNet.Storage;

/// <summary>Finds signals for tasks, and hands them over. Tasks of the same moment share their statements.</summary>
public sealed partial class SignalStore
{
    // The sum keeps PostgreSQL from using an index of kept_until, which nearly all signals match.
    private const string OldestOfLook = """
        FROM signals AS kept
        WHERE kept.topic = looks.topic AND taken_by = '' AND kept_until + 0 > since
            AND (for_all = 0 OR (SELECT 1 FROM payloads WHERE owner = task_id AND hash = 'signal ' || kept.id) IS NULL)
        ORDER BY sent_at, id LIMIT 1
        """;

    private readonly Batcher<Look, OfferedSignal?> _looks;
    private readonly Batcher<Take, bool> _takes;

    /// <summary>Returns the oldest signal that a task can take, or null.</summary>
    /// <param name="since">The time at which the task began to wait.</param>
    internal Task<OfferedSignal?> FindAsync(string topic, string taskId, DateTimeOffset since, CancellationToken cancellationToken) =>
        _looks.SendAsync(new Look(topic, taskId, since.ToUnixTimeMilliseconds()), cancellationToken);

    /// <summary>Returns the content of a signal, or null if another task has taken it meanwhile.</summary>
    internal async ValueTask<byte[]?> FindContentAsync(OfferedSignal signal, CancellationToken cancellationToken) =>
        PayloadStore.Open(OwnerOf(signal.Id), signal.Stored) ?? await _payloads.FindAsync(OwnerOf(signal.Id), Content, cancellationToken);

    /// <summary>Gives a signal to a task, and stores it as a step of the task, so that all attempts get the same one.</summary>
    /// <returns>False if another task was faster, or another attempt of this task.</returns>
    internal Task<bool> TryTakeAsync(OfferedSignal signal, string taskId, string step, byte[] content, CancellationToken cancellationToken) =>
        _takes.SendAsync(new Take(signal, taskId, step, _payloads.ToStored(taskId, content)), cancellationToken);

    /// <summary>Returns what a wait of a task has ended with, or null while it has not.</summary>
    internal async Task<byte[]?> FindOutcomeAsync(string taskId, string step, CancellationToken cancellationToken) => PayloadStore.Open(
        taskId,
        await _database.ReadConfirmedAsync(
            db => db.ReadValueAsync<byte[]?>($"SELECT content FROM payloads WHERE owner = {taskId} AND hash = {step}", cancellationToken),
            content => content is not null,
            cancellationToken));

    /// <summary>Ends a wait without a signal, unless another attempt has ended it already. Returns what it has ended with.</summary>
    internal Task<byte[]> GiveUpAsync(string taskId, string step, CancellationToken cancellationToken) =>
        _payloads.AddAsync(taskId, step, "null"u8.ToArray(), cancellationToken);

    private async Task<OfferedSignal?[]> FindAllAsync(List<Look> batch)
    {
        var looks = new SqlRows(batch.Select(object[] (look, place) => [place, look.Topic, look.TaskId, look.Since]));

        // For the join that SQLite needs, PostgreSQL would read all signals.
        var oldest = new SqlPart(_database.IsPostgres ? $"LATERAL (SELECT * {OldestOfLook}) AS signals" : $"signals WHERE id = (SELECT id {OldestOfLook})");
        Statement query = $"""
            WITH looks(place, topic, task_id, since) AS (VALUES {looks})
            SELECT place, id, for_all, sent_at, (
                SELECT content FROM payloads
                WHERE owner = 'signal ' || signals.id AND hash = {Content} AND length(content) <= {PayloadStore.MaxInlineSize})
            FROM looks CROSS JOIN {oldest}
            """;
        var offers = new OfferedSignal?[batch.Count];
        foreach (var (place, offer) in await _database.ReadRowsAsync(query, row => (row.GetInt32(0), ToOffer(row)))) offers[place] = offer;
        return offers;

        static OfferedSignal ToOffer(DbDataReader row) =>
            new(row.GetString(1), row.GetInt64(2) > 0, DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(3)), row.GetValue(4) as byte[]);
    }

    private async Task<bool[]> TakeAllAsync(List<Take> batch)
    {
        // Of the tasks that want the same signal, only the first can get it.
        var takes = batch.DistinctBy(take => (take.Signal.Id, take.Signal.IsForAll ? take.TaskId : "")).ToList();
        var rows = takes.OrderBy(take => take.TaskId, StringComparer.Ordinal).SelectMany(RowsOf);
        if (await TryWriteAsync([.. Remove(takes.FindAll(take => !take.Signal.IsForAll)), $"INSERT INTO payloads(owner, hash, content) VALUES {rows}"]) > 0)
            return [.. batch.Select(takes.ToHashSet(ReferenceEqualityComparer.Instance).Contains)];

        return takes.Count == 1 ? new bool[batch.Count] : await OneByOneAsync(batch, TakeAllAsync);
    }

    /// <summary>Returns the payloads that a task gets. An empty one records that it has had a signal for all.</summary>
    private IEnumerable<object[]> RowsOf(Take take)
    {
        if (take.Signal.IsForAll) yield return [take.TaskId, OwnerOf(take.Signal.Id), _payloads.ToStored(take.TaskId, [])];
        yield return [take.TaskId, take.Step, take.Stored];
    }

    /// <summary>Marks signals as taken and deletes their content, on condition that all of them are still there.</summary>
    private Statement[] Remove(List<Take> takes)
    {
        if (takes.Count == 0) return [];

        // The time tells a signal from a later one with the same id.
        var rows = new SqlRows(takes.Select(object[] (take) => [take.Signal.Id, take.Signal.SentAt.ToUnixTimeMilliseconds(), take.TaskId]));
        var ids = takes.ConvertAll(take => take.Signal.Id);
        var locked = new SqlPart(_database.IsPostgres ? "ORDER BY id FOR UPDATE" : "");
        return
        [
            Statement.MustChange($"""
                WITH takes(signal, signal_sent_at, task_id) AS (VALUES {rows}),
                found AS MATERIALIZED (SELECT id, sent_at, taken_by FROM signals WHERE id IN ({ids}) {locked})
                UPDATE signals SET taken_by = (SELECT task_id FROM takes WHERE signal = id)
                WHERE id IN ({ids}) AND {takes.Count} = (SELECT COUNT(*) FROM takes JOIN found ON id = signal AND sent_at = signal_sent_at AND taken_by = '')
                """),
            $"DELETE FROM payloads WHERE owner IN ({ids.Select(OwnerOf)})",
        ];
    }

    private sealed record Look(string Topic, string TaskId, long Since);

    private sealed record Take(OfferedSignal Signal, string TaskId, string Step, byte[] Stored);
}
