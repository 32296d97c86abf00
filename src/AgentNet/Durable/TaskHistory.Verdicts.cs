using AgentNet.Durable.Recording;

namespace AgentNet.Durable;

/// <summary>The verdicts of the rules over calls. They are found by their keys, so a new rule changes nothing for a replay.</summary>
internal sealed partial class TaskHistory
{
    public bool HasVerdicts => _stored.VerdictCount > 0;

    public StoredVerdict? FindVerdict(string key)
    {
        lock (Lock) return _stored.FindVerdict(key);
    }

    /// <inheritdoc cref="StoredHistory.ListPassedCalls"/>
    public IEnumerable<StoredVerdict> ListPassedCalls(params string?[] exceptKeys)
    {
        lock (Lock) return _stored.ListPassedCalls(exceptKeys);
    }

    /// <summary>Returns false if the attempt has ended.</summary>
    public bool TryAddVerdict(StoredVerdict verdict)
    {
        lock (Lock)
        {
            if (!End.Admits(CurrentScope)) return false;

            _stored.NoteIfVerdict(Recorder.Record(verdict.ToEntry(), _method));
            return true;
        }
    }

    /// <summary>Notes that a person has refused or edited a call, so that rules no longer see it among the earlier ones.</summary>
    public void WithdrawVerdict(StoredVerdict? verdict)
    {
        if (verdict is not null && FindVerdict(verdict.WithdrawalKey) is null) TryAddVerdict(verdict.ToWithdrawal());
    }
}
