using AgentNet.Common;
using AgentNet.Durable.Matching;
using AgentNet.Durable.Values;
using AgentNet.Messages;

namespace AgentNet.Durable.Recording;

/// <summary>
/// Stores the entries of an attempt in their order. All that are ready share one commit. Rows are numbered without gaps, so of two attempts that run at
/// the same time only one can go on.
/// </summary>
internal sealed class HistoryWriter(HistoryStore store, string taskId, int nextRow, string? defaults, CancellationToken cancellationToken)
{
    private const int MaxRowBytes = 1 << 20;

    private readonly Lock _lock = new();
    private readonly Queue<Item> _unwritten = [];
    private List<(NamedValue Value, TaskCompletionSource Stored)>? _joining;
    private Task<bool> _last = Task.FromResult(true);
    private bool _isQueued;
    private bool _isStopped;
    private int _nextRow = nextRow;

    public HistoryCheck Check { get; } = new(store, taskId);

    /// <summary>The number of entries that were added.</summary>
    public int Count { get; private set; }

    /// <summary>The number of entries that are stored.</summary>
    public int Written { get; private set; }

    /// <summary>Whether entries only count as stored, in a replay that must change nothing.</summary>
    public bool Discards { get; set; }

    /// <summary>Returns the new <see cref="Count"/>.</summary>
    /// <param name="input">The input of a call that begins. Its fields are hashed only if the entry is ever written.</param>
    /// <param name="shared">Values of the task's conversation that the entry refers to.</param>
    public int Add(HistoryEntry entry, NamedValue? value = null, byte[]? input = null, IReadOnlyList<NamedValue>? shared = null)
    {
        lock (_lock)
        {
            _unwritten.Enqueue(new Item(entry, value, input, shared));
            return ++Count;
        }
    }

    /// <summary>Adds a value to the commit of the next entries. The task ends only if that commit succeeds.</summary>
    public Task Join(NamedValue value)
    {
        var stored = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock) (_joining ??= []).Add((value, stored));
        return stored.Task;
    }

    /// <summary>Stores all entries that were added so far. Returns false if another attempt is ahead of this one, which must end then.</summary>
    public Task<bool> WriteAsync()
    {
        lock (_lock)
        {
            if (_isQueued || _unwritten.Count == 0) return _last;

            _isQueued = true;
            return _last = WriteAfterAsync(_last);
        }
    }

    /// <summary>Writes nothing more, as if the process had died.</summary>
    public void Stop()
    {
        lock (_lock) _isStopped = true;
    }

    private async Task<bool> WriteAfterAsync(Task<bool> before)
    {
        CodePosition.Forget();
        if (!await before.ConfigureAwait(ConfigureAwaitOptions.ForceYielding)) return false;

        Queue<Item> items;
        List<(NamedValue Value, TaskCompletionSource Stored)>? joining;
        lock (_lock)
        {
            items = new(_unwritten);
            _unwritten.Clear();
            joining = _joining;
            _joining = null;
            _isQueued = false;
        }

        while (items.Count > 0)
        {
            var (row, values) = TakeRow(items);
            if (items.Count == 0 && joining is not null) values.AddRange(joining.Select(one => one.Value));
            if (_isStopped || !(Discards || await AppendAsync(row, values))) return false;
            Written += row.Entries.Count;
        }

        joining?.ForEach(one => one.Stored.SetResult());
        return true;
    }

    private async Task<bool> AppendAsync(HistoryRow row, List<NamedValue> values)
    {
        // A task that starts over replays nothing, so its next round gets the defaults of the program.
        if (row.Entries.Any(entry => entry.Round is not null)) defaults = "";
        if (await store.AppendAsync(taskId, _nextRow++, row.With(defaults), values, cancellationToken, Check)) return true;

        // The cancellation of this attempt is on its way. If the attempt ended first, that would not reach its running steps.
        var stored = await Retry.WhileUnavailableAsync(() => store.ReadAsync(taskId, cancellationToken), cancellationToken);
        if (stored.IsClosed) await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        return false;
    }

    private static (HistoryRow Row, List<NamedValue> Values) TakeRow(Queue<Item> items)
    {
        var (row, values) = (new HistoryRow { Writer = (ulong)Random.Shared.NextInt64() }, new List<NamedValue>());
        for (var bytes = 0; bytes < MaxRowBytes && items.TryDequeue(out var item);)
        {
            if (item.Input is { } input) item.Entry.Begun.Fields = new FieldHashes { ByPath = { JsonFields.Hash(input) } };
            if (item.Value is { } value) values.Add(value);
            if (item.Shared is { } shared) values.AddRange(shared);
            row.Entries.Add(item.Entry);
            bytes += item.Entry.CalculateSize() + (item.Value?.Content.Length ?? 0) + (item.Shared?.Sum(part => part.Content.Length) ?? 0);
        }

        return (row, values);
    }

    private readonly record struct Item(HistoryEntry Entry, NamedValue? Value, byte[]? Input, IReadOnlyList<NamedValue>? Shared);
}
