namespace AgentNet.Tasks.Costs;

/// <summary>
/// The labels that have sums of their own, for one tenant on one day. Without a limit, a label such as the id of an order would need a row for each task.
/// </summary>
internal sealed class CountedLabels
{
    public const int MaxNames = 20;
    public const int MaxValues = 200;

    private const string Other = "(other)";
    private const int MaxLength = 150;

    // The network sets these to a new value for each task, or to the name of a conversation.
    private static readonly HashSet<string> NotCounted = ["due", "signal", "sender", "reply-to", "correlation-id", "message", "mcp-call", "networks"];

    private readonly Dictionary<string, HashSet<string>> _byName = [];

    /// <summary>Returns the label under which a label is summed, or null if it is left out. The answer for a label never changes.</summary>
    public string? Admit(string label)
    {
        var name = label.Split('=', 2)[0];
        if (NotCounted.Contains(name)) return null;
        if (name == Other || name.Length > MaxLength) return Other;
        if (!_byName.TryGetValue(name, out var known))
        {
            if (_byName.Count >= MaxNames) return Other;
            _byName[name] = known = [];
        }

        var other = $"{name}={Other}";
        if (label != other && label.Length <= MaxLength && known.Count < MaxValues) known.Add(label);
        return known.Contains(label) ? label : other;
    }
}
