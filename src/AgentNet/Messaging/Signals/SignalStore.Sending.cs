using AgentNet.Common;
using AgentNet.Tasks.Waits;

namespace AgentNet.Storage;

/// <summary>Stores new signals. Those of the same moment share their statements.</summary>
public sealed partial class SignalStore
{
    private readonly Batcher<NewSignal, long?> _sends;

    /// <summary>Stores a signal, and marks the tasks that get it. If its id exists already, nothing changes, and the earlier signal is returned.</summary>
    internal async Task<(SignalRow Signal, bool IsNew)> AddAsync(SignalRow signal, byte[] content, CancellationToken cancellationToken)
    {
        var added = new NewSignal(signal, _payloads.ToStored(OwnerOf(signal.Id), content));
        return await _sends.SendAsync(added, cancellationToken) is { } wakes
            ? (signal with { Wakes = wakes }, true)
            : (await FindSentAsync(signal.Id, cancellationToken, isAnswer: false) ?? signal, false);
    }

    /// <returns>The number of tasks that each signal wakes, or null if its id exists already.</returns>
    private async Task<long?[]> AddAllAsync(List<NewSignal> batch)
    {
        var signals = batch.ConvertAll(added => added.Row);
        var ids = signals.ConvertAll(signal => signal.Id);

        // They are sorted, so that two batches cannot wait for each other.
        var rows = new SqlRows(signals.OrderBy(signal => signal.Id, StringComparer.Ordinal).Select(object[] (signal) =>
            [signal.Id, signal.Tenant, signal.Topic, signal.Fingerprint, signal.ForAll, signal.SentAt, signal.KeptUntil, signal.Sender]));
        var changed = await TryWriteAsync(
        [
            Statement.MustChange($"""
                INSERT INTO signals(id, tenant, topic, fingerprint, for_all, sent_at, kept_until, sender, wakes, taken_by)
                SELECT *, 0, '' FROM (VALUES {rows}) AS given WHERE NOT EXISTS (SELECT 1 FROM signals WHERE id IN ({ids}))
                """),
            $"INSERT INTO payloads(owner, hash, content) VALUES {batch.Select(object[] (added) => [OwnerOf(added.Row.Id), Content, added.Stored])}",
            .. _tables.Mark(signals),

            // SQLite uses the index only with its own condition.
            $"""
            UPDATE signals SET wakes = (SELECT COUNT(*) FROM signal_waits WHERE signal = signals.id AND signal <> ''),
                woken_task = COALESCE((SELECT MIN(task_id) FROM signal_waits WHERE signal = signals.id AND signal <> ''), '')
            WHERE id IN ({ids}) AND (SELECT COUNT(*) FROM signal_waits WHERE signal = signals.id AND signal <> '') > 0
            """,
        ]);
        if (changed == 0) return batch.Count == 1 ? [null] : await OneByOneAsync(batch, AddAllAsync);

        // Each signal has added two rows. If that is all, no sleeping task waits for them.
        var wakes = changed == 2 * batch.Count ? [] : await ReadWakesAsync(ids);
        return [.. ids.Select(id => wakes.GetValueOrDefault(id))];
    }

    private async Task<Dictionary<string, long>> ReadWakesAsync(List<string> ids) =>
        (await _database.ReadRowsAsync($"SELECT id, wakes FROM signals WHERE id IN ({ids})", row => (row.GetString(0), row.GetInt64(1)))).ToDictionary();

    private sealed record NewSignal(SignalRow Row, byte[] Stored);
}
