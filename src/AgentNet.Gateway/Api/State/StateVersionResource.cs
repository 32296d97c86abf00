using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.State;

/// <summary>A value as one node wrote it. The vector clock lists the versions that the node knew, including this one.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StateVersionResource(string? Name, RawJson Value, string Node, DateTimeOffset At, IReadOnlyDictionary<string, long> Clock)
{
    /// <summary>The agent or person who wrote it, if that is known.</summary>
    public string? Writer { get; init; }

    public static StateVersionResource Of(string name, StateVersion version) => new(
        name.OrNull(),
        new RawJson(version.Value.Memory),
        version.Written.Node,
        DateTimeOffset.FromUnixTimeMilliseconds(version.Written.Version),
        version.Replaced.Append(version.Written).ToDictionary(seen => seen.Node, seen => seen.Version))
    {
        Writer = TenantId.RemoveFromAgent(Tenant.Current.Name, version.Writer).OrNull(),
    };
}
