using System.Globalization;
using System.Security.Cryptography;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Storage.Audit;

namespace AgentNet.Audit;

/// <summary>Verifies the audit log, and the stored tasks against it. Nodes may write meanwhile.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AuditVerifier
{
    private const int RowsAtOnce = 200;

    private readonly AuditStore _store;
    private readonly AuditHead? _head;
    private readonly List<string> _problems = [];
    private readonly List<(long First, AuditHead Last)> _gaps = [];
    private readonly HashSet<long> _changedTasks = [];
    private readonly HashSet<long> _tasksWithoutPayload = [];
    private readonly Dictionary<long, (long Row, long EndedAt)> _missingTasks = [];

    // What was deleted as planned. A deletion and the row about it are one transaction, so that row is always read after the gap.
    private readonly HashSet<string> _expiredRows = [];
    private readonly HashSet<long> _forgottenTasks = [];
    private long _tasksExpiredBefore;

    private AuditHead _last = new(0, "");
    private long _rows;
    private long _tasks;

    private AuditVerifier(AuditStore store, string? head) => (_store, _head) = (store, string.IsNullOrEmpty(head) ? null : AuditHead.Parse(head));

    /// <param name="head">A head that was logged earlier. That row and all before it must still exist.</param>
    public static Task<AuditReport> VerifyAsync(AuditStore store, string? head = null, CancellationToken cancellationToken = default) =>
        new AuditVerifier(store, head).VerifyAsync(cancellationToken);

    private async Task<AuditReport> VerifyAsync(CancellationToken cancellationToken)
    {
        while (await _store.ReadAsync(_last.Number, RowsAtOnce, cancellationToken) is { Count: > 0 } rows)
        {
            foreach (var row in rows)
            {
                if (CheckRow(row)) await CheckContentAsync(row, cancellationToken);
                (_last, _rows) = (AuditHead.Of(row), _rows + 1);
            }
        }

        if (_head is { } head && head.Number > _last.Number) _gaps.Add((_last.Number + 1, head));
        _problems.AddRange(_gaps.Where(gap => !_expiredRows.Contains($"{gap.Last}")).Select(gap => gap.First == gap.Last.Number ? $"Row {gap.First} is missing." : $"Rows {gap.First} to {gap.Last.Number} are missing."));
        _problems.AddRange((await _store.FindWithoutTasksAsync(_tasksExpiredBefore, cancellationToken)).Select(row => $"Row {row} has lost the hashes of its tasks."));
        _problems.AddRange((await _store.FindTaskIdsAsync(_changedTasks, cancellationToken)).Select(id => $"Task {id} was changed after it had ended."));
        _problems.AddRange((await _store.FindTaskIdsAsync(_tasksWithoutPayload, cancellationToken)).Select(id => $"Task {id} has lost its input or result."));
        _problems.AddRange(_missingTasks.Where(task => task.Value.EndedAt >= _tasksExpiredBefore && !_forgottenTasks.Contains(task.Key)).GroupBy(task => task.Value.Row, task => task.Key)
            .Select(missing => $"Row {missing.Key} has tasks that are missing: number {string.Join(", ", missing)}."));
        return new AuditReport(_rows, _tasks, _rows == 0 ? "" : $"{_last}", _problems);
    }

    /// <summary>Checks a row and its place in the chain. Returns whether its content can be trusted.</summary>
    private bool CheckRow(AuditRow row)
    {
        var before = new AuditHead(row.Number - 1, Convert.ToHexStringLower(row.Previous));
        if (before.Number > _last.Number) _gaps.Add((_last.Number + 1, before));
        else if (before != _last) _problems.Add($"Row {before.Number} was replaced: row {row.Number} contains another hash.");

        if (row.Number == _head?.Number && AuditHead.Of(row) != _head) _problems.Add($"Row {row.Number} was replaced: it is not the row that --head names. Rows before it may be missing.");
        if (row.IsIntact()) return true;

        _problems.Add($"Row {row.Number} was changed.");
        return false;
    }

    private async Task CheckContentAsync(AuditRow row, CancellationToken cancellationToken)
    {
        if (row.Action == AuditRow.RowsExpired) _expiredRows.Add(row.Target);
        if (row.Action == AuditRow.TasksExpired && DateTimeOffset.TryParse(row.Target, CultureInfo.InvariantCulture, out var time)) _tasksExpiredBefore = Math.Max(_tasksExpiredBefore, time.ToUnixTimeMilliseconds());
        if (row.Tasks is null) return;

        var audited = AuditedTasks.Parser.ParseFrom(row.Tasks);
        if (audited.Hashes.IsEmpty)
        {
            _forgottenTasks.UnionWith(audited.Numbers);
            return;
        }

        // The last row about a task counts: it may have ended twice, if the database had lost the first end.
        var stored = await _store.HashTasksAsync(audited.Numbers, cancellationToken);
        for (var index = 0; index < audited.Numbers.Count; index++)
        {
            var number = audited.Numbers[index];
            _changedTasks.Remove(number);
            _tasksWithoutPayload.Remove(number);
            _missingTasks.Remove(number);
            if (!stored.TryGetValue(number, out var hash)) _missingTasks.Add(number, (row.Number, audited.FirstEndedAt));
            else if (hash is null) _tasksWithoutPayload.Add(number);
            else if (!audited.Hashes.Span.Slice(index * SHA256.HashSizeInBytes, SHA256.HashSizeInBytes).SequenceEqual(hash)) _changedTasks.Add(number);
            else _tasks++;
        }
    }
}
