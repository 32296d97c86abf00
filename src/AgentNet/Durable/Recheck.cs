using AgentNet.People;
using AgentNet.Tasks.People;

namespace AgentNet.Durable;

/// <summary>The second look of the rules at a call, after its last yes. An approval may have waited for days.</summary>
/// <param name="callKey">The step of a function, or the slot of a sub-task.</param>
/// <param name="earlier">The verdict that counts the call among those of its task. Null if there were no rules then.</param>
internal sealed class Recheck(string callKey, StoredVerdict? earlier, Demands demands)
{
    /// <summary>The key of its verdict.</summary>
    public string Key { get; } = $"{callKey} after yes {demands.YesCount} of try {earlier?.Retries ?? 0}";

    public Addressee?[] Met { get; } = demands.Met;

    /// <summary>Returns the calls that came before this one.</summary>
    public IEnumerable<StoredVerdict> SelectEarlier(IEnumerable<StoredVerdict> passed) => passed.TakeWhile(verdict => verdict.Key != earlier?.Key);

    /// <summary>Returns what the history gets. The verdict is withdrawn at once, so that later rules do not count the call twice.</summary>
    public static StoredVerdict[] ToEntries(StoredVerdict verdict) => verdict.Refusal is null ? [verdict, verdict.ToWithdrawal()] : [verdict];
}
