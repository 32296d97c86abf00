using System.Globalization;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Durable.Recording;

/// <summary>
/// Stores the history of a task as named payloads, beside the results of its steps. So it is sealed and deleted with them.
/// Ids include their tenant.
/// </summary>
internal sealed class HistoryStore(Database database, PayloadStore payloads)
{
    private const string RowPrefix = "history ";

    // Marks the row that closes a history. No attempt draws this number.
    private const ulong Closer = ulong.MaxValue;

    private readonly PayloadStore _payloads = payloads.Patient;
    private readonly Batcher<string, IEnumerable<NamedRow>> _reads = new(taskIds => ReadRowsAsync(database, taskIds));
    private readonly PayloadGroupWriter _groups = payloads.Groups;

    /// <inheritdoc cref="Database.ServerChanged"/>
    public CancellationToken ServerChanged => database.ServerChanged;

    /// <summary>Reads the history and the named values of a task with one query. Large values are left in the store until they are needed.</summary>
    public async Task<StoredHistory> ReadAsync(string taskId, CancellationToken cancellationToken)
    {
        var found = await _reads.SendAsync(taskId, cancellationToken);
        var (rows, values) = (new SortedList<int, HistoryRow>(), new Dictionary<string, byte[]?>());
        foreach (var row in found)
        {
            var content = PayloadStore.Open(taskId, row.Content);
            if (row.Name.StartsWith(RowPrefix, StringComparison.Ordinal))
                rows.Add(int.Parse(row.Name.AsSpan(RowPrefix.Length), CultureInfo.InvariantCulture), HistoryRow.Parser.ParseFrom(content));
            else
                values.Add(row.Name, content);
        }

        // The closing row does not count, so an attempt that reads it finds its next row taken too.
        var isClosed = rows.Values is [.., { Writer: Closer }];
        var nextRow = rows.Count == 0 ? 0 : rows.Keys[^1] + (isClosed ? 0 : 1);

        // The first releases stored steps without a history.
        var hasBegun = nextRow > 0 || values.Keys.Any(Slots.IsOfStep);
        return new StoredHistory(rows.Values.SelectMany(row => row.Entries), values, nextRow)
        {
            IsClosed = isClosed,
            Defaults = rows.Values.LastOrDefault(row => row.HasDefaults)?.Defaults ?? (hasBegun ? null : ""),
        };
    }

    /// <summary>Adds a row and values in one transaction, and waits while the database is unavailable.</summary>
    /// <returns>False if another attempt has written this row or one of the values first, or if the check fails. Nothing is stored then.</returns>
    public async Task<bool> AppendAsync(
        string taskId, int number, HistoryRow row, IReadOnlyList<NamedValue> values, CancellationToken cancellationToken, HistoryCheck? check = null)
    {
        if (!await MayAppendAsync()) return false;

        var (name, content) = ($"{RowPrefix}{number:d10}", row.ToByteArray());
        var beginsRound = row.Entries.Any(entry => entry.Round is not null);
        if (!beginsRound && await _groups.TryAddAsync([.. values.Prepend(new NamedValue(name, content, MustBeNew: true)).Select(ToRow)], cancellationToken))
            return true;

        List<Statement> statements = [_payloads.NoteWrite(taskId), Statement.MustChange(_payloads.Insert(taskId, name, content))];
        var owner = taskId;
        foreach (var value in values)
        {
            if (value.Follows is not null)
            {
                statements.AddRange(_groups.Insert(ToRow(value)));
                continue;
            }

            if (value.Owner is { } other && other != owner) statements.Add(_payloads.NoteWrite(owner = other));
            var insert = _payloads.Insert(value.Owner ?? taskId, value.Name, value.Content);
            statements.Add(value.MustBeNew ? Statement.MustChange(insert) : insert);
        }

        // The marks of signals for all stay, or the next round would get these signals again.
        if (beginsRound) statements.Add($"DELETE FROM payloads WHERE owner = {taskId} AND hash LIKE '% %' AND hash NOT LIKE 'signal %' AND hash <> {name}");

        // A write whose answer was lost finds its own row when it is repeated.
        return await Retry.WhileUnavailableAsync(TryWriteAsync, cancellationToken)
            || (await _payloads.FindAsync(taskId, name, cancellationToken)).AsSpan().SequenceEqual(content);

        async Task<bool> TryWriteAsync() => await MayAppendAsync() && await database.WriteAsync(statements, cancellationToken) > 0;

        ValueTask<bool> MayAppendAsync() => check?.MayAppendAsync(number, cancellationToken) ?? ValueTask.FromResult(true);

        PayloadGroupWriter.Row ToRow(NamedValue value) =>
            new(value.Owner ?? taskId, value.Name, _payloads.ToStored(value.Owner ?? taskId, value.Content), value.MustBeNew) { Follows = value.Follows };
    }

    public Task ReportLossAsync(CancellationToken cancellationToken) =>
        database.WriteAsync([LostWrites.Record(database.Clock.GetUtcNow())], cancellationToken);

    /// <summary>Records how a held task goes on: a changed call gets the earlier result from now on, or runs again once.</summary>
    public Task DecideAsync(string taskId, bool reuse, CancellationToken cancellationToken) =>
        AppendLastAsync(taskId, new HistoryRow { Entries = { new HistoryEntry { Reuse = reuse } } }, cancellationToken);

    /// <summary>Returns the history of a task that has ended, and keeps an attempt that has not learned of the end from adding to it.</summary>
    public Task<StoredHistory> CloseAsync(string taskId, CancellationToken cancellationToken) =>
        AppendLastAsync(taskId, new HistoryRow { Writer = Closer }, cancellationToken);

    /// <summary>Adds a row unless the history is closed, and returns all that precedes it.</summary>
    private async Task<StoredHistory> AppendLastAsync(string taskId, HistoryRow row, CancellationToken cancellationToken)
    {
        while (true)
        {
            var stored = await ReadAsync(taskId, cancellationToken);
            if (stored.IsClosed || await AppendAsync(taskId, stored.NextRow, row, [], cancellationToken)) return stored;
        }
    }

    private static async Task<IEnumerable<NamedRow>[]> ReadRowsAsync(Database database, List<string> taskIds)
    {
        // Inputs and results are named by their hashes, which have no space.
        var rows = await database.ReadRowsAsync(
            $"""
            SELECT owner, hash, CASE WHEN length(content) <= {PayloadStore.MaxInlineSize} OR hash LIKE 'history %' THEN content END
            FROM payloads WHERE owner IN ({taskIds}) AND hash LIKE '% %'
            """,
            row => new NamedRow(row.GetString(0), row.GetString(1), row.GetValue(2) as byte[]));
        var byTask = rows.ToLookup(row => row.TaskId);
        return [.. taskIds.Select(taskId => byTask[taskId])];
    }

    private sealed record NamedRow(string TaskId, string Name, byte[]? Content);
}
