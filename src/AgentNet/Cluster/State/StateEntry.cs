using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;

namespace AgentNet.State;

/// <summary>A key of the shared state, as a node knew it at one moment. The reader decides how to merge values that were written at the same time.</summary>
public sealed class StateEntry
{
    private readonly List<StateField> _fields;

    private StateEntry(string key, List<StateField> fields)
    {
        (Key, _fields) = (key, fields);
        Kind = fields.MaxBy(field => field.Versions.Max(version => version.Written.Version))!.Kind;
        _fields.RemoveAll(field => field.Kind != Kind);
    }

    public string Key { get; }

    public StateKind Kind { get; }

    /// <summary>Whether the key is also in the store, and so survives when all nodes stop.</summary>
    public bool IsDurable => _fields.Exists(one => one.Versions.Any(version => version.Durable));

    /// <summary>A number that grows with each write, see <see cref="SharedState.TrySetAsync"/>.</summary>
    public long Version => _fields.Max(one => one.Versions.Max(version => version.Written.Version));

    /// <summary>The sum of a counter.</summary>
    public long Count => _fields.Sum(one => one.Versions.Sum(version => version.Count));

    /// <summary>The field names of a map, or the elements of a set as JSON.</summary>
    public IEnumerable<string> Names => _fields.Select(one => one.Name);

    /// <summary>Returns the versions of a value or field, newest first. There are several if they were written at the same time and not replaced since.</summary>
    public IReadOnlyList<StateVersion> GetVersions(string name = "") =>
        [.. _fields.Where(field => field.Name == name).SelectMany(field => field.Versions).OrderByDescending(version => (version.Written.Version, version.Written.Node))];

    /// <summary>Returns the value, or a field of a map. If several were written at the same time, returns the last one, unless you pass a function that merges them.</summary>
    public T? Get<T>(string name = "", Func<T, T, T>? merge = null)
    {
        var values = GetVersions(name).Select(version => JsonSerializer.Deserialize<T>(version.Value.Span, AgentJson.Options)!).ToList();
        return values.Count == 0 ? default : merge is null ? values[0] : values.Aggregate(merge);
    }

    public IReadOnlyList<T> GetElements<T>() => [.. Names.Select(json => JsonSerializer.Deserialize<T>(json, AgentJson.Options)!)];

    /// <summary>Returns null if the key does not exist.</summary>
    internal static StateEntry? Of(string key, IEnumerable<StateField> fields)
    {
        var present = new List<StateField>();
        foreach (var field in fields)
        {
            var versions = field.Versions.Where(version => !version.Removed).ToList();
            if (versions.Count > 0) present.Add(new StateField { Key = key, Kind = field.Kind, Name = field.Name, Versions = { versions } });
        }

        return present.Count == 0 ? null : new StateEntry(key, present);
    }
}
