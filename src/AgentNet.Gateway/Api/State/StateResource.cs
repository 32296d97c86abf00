using System.Text;
using AgentNet.State;

namespace AgentNet.Gateway.State;

/// <summary>A key of the shared state. If several values were written at the same time, Value has the last one, and Versions has all of them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StateResource(
    string Key, StateKind? Kind = null, bool? Durable = null, RawJson? Value = null, IReadOnlyList<StateVersionResource>? Versions = null)
{
    /// <summary>A number that grows with each write. ?if=VERSION writes only if the key still has this version.</summary>
    public long? Version { get; init; }

    public static StateResource Of(StateEntry entry) =>
        new(entry.Key, entry.Kind, entry.IsDurable, new RawJson(Encoding.UTF8.GetBytes(ToJson(entry))), VersionsOf(entry)) { Version = entry.Version };

    private static string ToJson(StateEntry entry) => entry.Kind switch
    {
        StateKind.Counter => $"{entry.Count}",
        StateKind.Set => $"[{string.Join(',', entry.Names)}]",
        StateKind.Map => $"{{{string.Join(',', entry.Names.Select(name => $"{JsonSerializer.Serialize(name)}:{NewestOf(entry, name)}"))}}}",
        _ => NewestOf(entry, ""),
    };

    private static string NewestOf(StateEntry entry, string name) => entry.GetVersions(name)[0].Value.ToStringUtf8();

    /// <summary>Returns the versions of a value. In a map, only fields with several versions are included.</summary>
    private static List<StateVersionResource>? VersionsOf(StateEntry entry)
    {
        if (entry.Kind is StateKind.Counter or StateKind.Set) return null;

        var versions = entry.Names.SelectMany(name => entry.GetVersions(name) is var all && (all.Count > 1 || entry.Kind == StateKind.Value)
            ? all.Select(version => StateVersionResource.Of(name, version)) : []).ToList();
        return versions.Count == 0 ? null : versions;
    }
}
