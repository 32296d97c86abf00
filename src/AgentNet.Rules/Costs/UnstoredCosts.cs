using AgentNet.Messages;

namespace AgentNet.Costs;

/// <summary>Changes of the sums that are not in the store yet. The store knows the last turn whose changes it has, so none is added twice.</summary>
internal sealed class UnstoredCosts
{
    private readonly List<CostChange> _changes = [];

    /// <summary>The oldest first. Those of the turn that is being decided have no turn yet.</summary>
    public IReadOnlyList<CostChange> All => _changes;

    public bool IsEmpty => _changes.Count == 0;

    /// <summary>The last turn whose changes are in the store.</summary>
    public long StoredTurn { get; private set; }

    public void Add(CostChange change) => _changes.Add(change);

    /// <summary>Assigns the changes since the last call to a turn.</summary>
    public void EndTurn(long turn)
    {
        for (var index = _changes.Count - 1; index >= 0 && _changes[index].Turn == 0; index--) _changes[index].Turn = turn;
    }

    /// <summary>Returns copies of all changes in the journal. They are never split: a write of several turns has only the number of its last.</summary>
    public List<CostChange> Next(long writtenTurn) =>
        [.. _changes.TakeWhile(change => change.Turn > 0 && change.Turn <= writtenTurn).Select(change => change.Clone())];

    public void ForgetUntil(long turn)
    {
        StoredTurn = turn;
        _changes.RemoveAll(change => change.Turn > 0 && change.Turn <= turn);
    }
}
