using AgentNet.Messages;

namespace AgentNet.Durable.Recording;

/// <summary>The verdicts of the rules over calls.</summary>
internal sealed partial class StoredHistory
{
    private OrderedDictionary<string, RecordedOperation>? _verdicts;

    /// <summary>Changes with each new verdict.</summary>
    public int VerdictCount { get; private set; }

    public StoredVerdict? FindVerdict(string key) => _verdicts?.GetValueOrDefault(key) is { IsDropped: false } value ? StoredVerdict.Read(value) : null;

    /// <summary>Returns the calls that have not been refused. The result is a snapshot, which is parsed only if a rule reads it.</summary>
    public IEnumerable<StoredVerdict> ListPassedCalls(params string?[] exceptKeys)
    {
        var values = _verdicts?.Values.Where(value => !value.IsDropped).ToList() ?? [];
        return Read();

        IEnumerable<StoredVerdict> Read()
        {
            var keys = values.Select(value => value.Begun.Identity).ToHashSet();
            foreach (var verdict in values.Select(StoredVerdict.Read))
                if (verdict.Refusal is null && !keys.Contains(verdict.WithdrawalKey) && !exceptKeys.Contains(verdict.Key)) yield return verdict;
        }
    }

    public void NoteIfVerdict(RecordedOperation value)
    {
        if (value.Begun is not { Kind: OperationKind.Value, Name: StoredVerdict.Name }) return;

        (_verdicts ??= [])[value.Begun.Identity] = value;
        VerdictCount++;
    }
}
