using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Workers.Operations;

/// <summary>Reads the history of a worker's task, and collects the entries of one commit.</summary>
internal sealed class HistoryChange(StoredHistory stored, string attempt)
{
    public StoredHistory Stored => stored;

    public HistoryRow Row { get; } = new() { Writer = (ulong)Random.Shared.NextInt64() };

    public List<NamedValue> Values { get; } = [];

    /// <summary>Whether another attempt has begun anything since an operator last decided about a held task.</summary>
    public bool IsDecisionUsed =>
        stored.Entries.Reverse().TakeWhile(entry => !entry.HasReuse).Any(entry => entry.Begun is { } begun && begun.Attempt != attempt);

    /// <summary>The operations that the next run is expected to repeat.</summary>
    private IEnumerable<RecordedOperation> Expected => stored.Order.Where(mark => mark.End is null).Select(mark => mark.Operation);

    /// <summary>Returns the operation that has begun in the same way. The length of a delay does not count, since it may be random.</summary>
    public RecordedOperation? Find(OperationBegun begun) => stored.Operations.Find(known =>
        known.Begun.Count == begun.Count && known.Begun.Kind == begun.Kind && known.Begun.Parent == begun.Parent && known.Begun.Name == begun.Name
        && (begun.Kind is not (OperationKind.Call or OperationKind.Step) || known.Begun.Identity == begun.Identity) && !known.IsDropped);

    /// <exception cref="AgentNetException">There is no such operation.</exception>
    public RecordedOperation Get(int number) => stored.Operations.ElementAtOrDefault(number - 1)
        ?? throw new AgentNetException("invalid-request", $"The task has no operation {number}. Send the numbers that came with its operations.");

    /// <summary>Returns the contenders of a race, or the delays between the tries of a step.</summary>
    public List<RecordedOperation> GetContenders(RecordedOperation race) => stored.Operations.FindAll(known => known.Parent == race && !known.IsDropped);

    /// <summary>Returns the calls of earlier attempts that may come again with another input. A call that has failed may be corrected.</summary>
    public List<RecordedOperation> FindEarlierCalls(string capability) =>
    [
        .. Expected.Where(known => known is { Begun: { Kind: OperationKind.Call, HasKey: false }, Parent: null, FailedAfter: null }
            && known.Begun.Name == capability && known.Begun.Attempt != attempt),
    ];

    /// <summary>Returns the place of an outcome among those that the code gets. The delays within a step are not among them.</summary>
    public OutcomePlace FindPlace(RecordedOperation ended)
    {
        var earlier = stored.Operations.FindAll(known =>
            known is { End: not null, IsDropped: false, Parent: not { Begun.Kind: OperationKind.Step } } && known.EndPosition < ended.EndPosition);
        var previous = earlier.MaxBy(known => known.EndPosition);
        var isFollowed = ended.End?.Failure is not null && stored.Entries.Reverse()
            .TakeWhile(entry => entry.Ended?.Operation != ended.Number).Any(entry => entry.Begun is { } begun && begun.Attempt != attempt);
        return new OutcomePlace(earlier.Count + 1, (previous?.Parent ?? previous)?.Number, isFollowed);
    }

    /// <summary>Returns the subject of the warning for which the task was last held, if it has this code and no operator has decided about it.</summary>
    public string? FindUndecidedHold(string code) =>
        stored.Entries.LastOrDefault(entry => entry.HasHeld || entry.HasReuse)?.Held.Split(' ', 2) is [var held, var subject] && held == code ? subject : null;

    public RecordedOperation Begin(OperationBegun begun)
    {
        begun = new OperationBegun(begun) { Attempt = attempt };

        // An operation that a retry has dropped keeps its slot, or the new one would find its outcome.
        var count = begun.Count;
        do begun.Slot = SlotOf(begun, count++);
        while (begun.Slot != "" && (stored.Values.ContainsKey(begun.Slot) || stored.Operations.Exists(known => known.Begun.Slot == begun.Slot)));

        Add(new HistoryEntry { Begun = begun });
        return stored.Operations[^1];
    }

    /// <summary>Ends an operation, unless another request has done so. Returns it with the outcome that counts.</summary>
    /// <param name="value">The content of its slot.</param>
    public StoredOperation End(RecordedOperation operation, OperationEnded end, byte[]? value = null)
    {
        if (operation.End is not null) return StoredOperation.Of(operation);

        Add(new HistoryEntry { Ended = new OperationEnded(end) { Operation = operation.Number } });
        if (value is not null) Values.Add(new NamedValue(operation.Begun.Slot, value, MustBeNew: false));
        return StoredOperation.Of(operation);
    }

    /// <summary>Notes that later runs may leave out these operations. They are still recognized if they come.</summary>
    public void StopExpecting(Func<RecordedOperation, bool> isLeftOut) =>
        Add(new HistoryEntry { Order = new OperationOrder { Marks = { Expected.Where(known => !isLeftOut(known)).Select(known => known.Number) } } });

    public void Add(HistoryEntry entry)
    {
        Row.Entries.Add(entry);
        stored.Add(entry);
    }

    private static string SlotOf(OperationBegun begun, int count) => begun.Kind switch
    {
        OperationKind.Call => CallOperation.SlotOf(begun.Identity, count),
        OperationKind.Step when begun.HasKey => $"keyed {count} {begun.Identity} {begun.Name}",
        OperationKind.Step => count == 1 ? Slots.OfStep(begun.Name) : $"each {count} {begun.Name}",
        OperationKind.Race => $"first {count} {begun.Name}",
        OperationKind.Signal => $"wait {begun.Name} {count}",
        _ => "",
    };
}
