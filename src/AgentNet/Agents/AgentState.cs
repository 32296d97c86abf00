using AgentNet.Agents.Running;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Agents;

/// <summary>The memory of an agent, built from the events of its journal. Uses neither actors nor the database.</summary>
internal sealed class AgentState
{
    private readonly Dictionary<string, Payload> _values = [];
    private readonly List<ConversationTurn> _history = [];

    public AgentStatusSet Status { get; private set; } = new();

    /// <summary>The size of the agent's pool; 0 for the number that its class names.</summary>
    public int PoolSize { get; private set; }

    /// <summary>The size to which the pool has grown with the cluster, or 0.</summary>
    public int PoolSizeForNodes { get; private set; }

    public IReadOnlyList<ConversationTurn> History => _history;

    /// <summary>The untrusted sources that the conversation has read, or null.</summary>
    public UntrustedSources? Untrusted { get; private set; }

    public bool IsEmpty => _history.Count == 0 && _values.Count == 0;

    public IEnumerable<string> Keys => _values.Keys;

    public Payload? Find(string key) => _values.GetValueOrDefault(key);

    public RunAttempt AddMarkTo(RunAttempt run) => Untrusted is null ? run : new RunAttempt(run) { UntrustedInConversation = Untrusted };

    /// <summary>Returns the name of the stored payload that this event has made obsolete, or null.</summary>
    public string? Apply(IMessage happened)
    {
        Payload? replaced = null;
        if (happened is AgentStatusSet status) Status = status;
        else if (happened is PoolScaled scaled) (PoolSize, PoolSizeForNodes) = (scaled.Size, scaled.SizeForNodes);
        else if (happened is ValueRemembered value) replaced = Replace(value);
        else if (happened is ConversationTurn turn) replaced = Add(turn);

        // Earlier versions give equal content the same name, and may be storing it again at this moment. Such payloads are deleted later.
        return replaced?.Stored is { Hash: var name } && PayloadStore.TimeOf(name) is not null ? name : null;
    }

    /// <summary>Returns the names of all payloads in the store that the agent still needs.</summary>
    public HashSet<string> FindStored() =>
    [
        .. _values.Values.Concat(_history.SelectMany(turn => new[] { turn.Input, turn.Output, turn.Session, turn.Messages }))
            .Select(payload => payload?.Stored?.Hash).OfType<string>(),
    ];

    public void Forget()
    {
        _values.Clear();
        _history.Clear();
        Untrusted = null;
    }

    public AgentSnapshot ToSnapshot() => new()
    {
        Status = Status,
        Values = { _values.Select(value => new ValueRemembered { Key = value.Key, Value = value.Value }) },
        Turns = { _history },
        PoolSize = PoolSize,
        PoolSizeForNodes = PoolSizeForNodes,
    };

    public void Restore(AgentSnapshot snapshot)
    {
        Status = snapshot.Status ?? new AgentStatusSet();
        PoolSize = snapshot.PoolSize;
        PoolSizeForNodes = snapshot.PoolSizeForNodes;
        foreach (var value in snapshot.Values) Apply(value);
        _history.AddRange(snapshot.Turns);
    }

    private Payload? Replace(ValueRemembered value)
    {
        Untrusted = UntrustedSources.Union(Untrusted, MarkKeeper.ReadKey(value.Key));
        _values.Remove(value.Key, out var last);
        if (value.Value is not null) _values.Add(value.Key, value.Value);
        return last?.Equals(value.Value) == true ? null : last;
    }

    private Payload? Add(ConversationTurn turn)
    {
        _history.Add(turn);

        // The newest session includes all earlier ones. The one that it continues is kept for an attempt that may still start with it, or replace it.
        var before = _history.Count - 2;
        var obsolete = turn.IsRewound || before < 0 ? before : _history.CountContinued(before) - 1;
        if (obsolete < 0) return null;

        var session = _history[obsolete].Session;
        _history[obsolete] = new ConversationTurn(_history[obsolete]) { Session = null };
        return session;
    }
}
