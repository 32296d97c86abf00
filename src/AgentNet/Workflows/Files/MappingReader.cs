using System.Text.RegularExpressions;
using AgentNet.Common;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace AgentNet.Workflows.Files;

/// <summary>Reads the entries of a YAML mapping by name and type, and reports unknown names.</summary>
internal sealed partial class MappingReader
{
    // Timers cannot be set for more than 49 days.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(30);

    private readonly YamlMappingNode _mapping;
    private readonly WorkflowErrors _errors;
    private readonly string _owner;

    /// <param name="owner">The name of the mapping in error messages, such as "a stage".</param>
    public MappingReader(YamlMappingNode mapping, string owner, IReadOnlyCollection<string> known, WorkflowErrors errors)
    {
        (_mapping, _owner, _errors) = (mapping, owner, errors);
        foreach (var key in mapping.Children.Keys)
        {
            var name = YamlText.KeyOf(key);
            if (!known.Contains(name)) errors.Add(key.Start, $"{owner} has no '{name}'{NearestName.Suggest(name, known)}");
        }
    }

    public bool Has(string key) => _mapping.Children.ContainsKey(key);

    /// <summary>Returns null if the entry is absent or empty.</summary>
    public YamlNode? Find(string key) =>
        _mapping.Children.TryGetValue(key, out var node) && !(node is YamlScalarNode && YamlText.ToJson(node) is null) ? node : null;

    /// <summary>The position to report for an error in this entry.</summary>
    public Mark PlaceOf(string key) => (Find(key) ?? _mapping).Start;

    public string? Text(string key) => Read(key, JsonValueKind.String, "text")?.GetValue<string>();

    public string RequiredText(string key)
    {
        if (Find(key) is null) _errors.Add(_mapping.Start, $"{_owner} needs '{key}'");
        return Text(key) ?? "";
    }

    /// <summary>Reads a name by which the rest of the file can refer to the mapping.</summary>
    public string RequiredName(string key)
    {
        var name = RequiredText(key);
        if (Find(key) is { } node) CheckName(name, node.Start, _errors);
        return name;
    }

    public static void CheckName(string name, Mark place, WorkflowErrors errors)
    {
        if (!Name().IsMatch(name)) errors.Add(place, $"'{name}' is not a name; use 1 to 64 letters, digits, '-' and '_'");
    }

    public int? Integer(string key, int min, int max)
    {
        var wanted = $"a whole number from {min} to {max}";
        if (Read(key, JsonValueKind.Number, wanted) is not { } number) return null;
        if (number.TryGetValue<long>(out var value) && value >= min && value <= max) return (int)value;

        _errors.Add(PlaceOf(key), $"'{key}' must be {wanted}, not {number}");
        return null;
    }

    /// <summary>Reads a duration in milliseconds; 0 if the entry is absent.</summary>
    public long Duration(string key)
    {
        if (Text(key) is not { } text) return 0;

        if (AgentNet.Duration.TryParse(text, out var duration) && duration >= TimeSpan.FromMilliseconds(1) && duration <= MaxDuration) return (long)duration.TotalMilliseconds;

        _errors.Add(PlaceOf(key), $"'{key}' must be a duration such as 250ms, 30s, 5m or 1h30m, up to {MaxDuration.TotalDays}d, not '{text}'");
        return 0;
    }

    public TEnum Choice<TEnum>(string key)
        where TEnum : struct, Enum
    {
        if (Text(key) is not { } text) return default;

        var choices = Enum.GetNames<TEnum>().Select(name => name.ToLowerInvariant()).ToList();
        if (choices.Contains(text)) return Enum.Parse<TEnum>(text, ignoreCase: true);

        _errors.Add(PlaceOf(key), $"'{key}' cannot be '{text}'{NearestName.Suggest(text, choices)}");
        return default;
    }

    /// <summary>Reads a list of texts. A single text counts as a list of one.</summary>
    public List<(string Text, Mark Place)> Texts(string key)
    {
        var texts = new List<(string, Mark)>();
        foreach (var item in Find(key) is { } node ? node as IEnumerable<YamlNode> ?? [node] : [])
        {
            if (YamlText.ToJson(item) is JsonValue value && value.TryGetValue<string>(out var text)) texts.Add((text, item.Start));
            else _errors.Add(item.Start, $"'{key}' takes texts, not {KindOf(item)}");
        }

        return texts;
    }

    /// <summary>The name of a node's type in error messages.</summary>
    public static string KindOf(YamlNode node) => YamlText.ToJson(node)?.GetValueKind() switch
    {
        JsonValueKind.Object => "a mapping",
        JsonValueKind.Array => "a list",
        JsonValueKind.String => "text",
        JsonValueKind.Number => "a number",
        null => "nothing",
        _ => "true or false",
    };

    private JsonValue? Read(string key, JsonValueKind kind, string wanted)
    {
        if (Find(key) is not { } node) return null;
        if (YamlText.ToJson(node) is JsonValue value && value.GetValueKind() == kind) return value;

        _errors.Add(node.Start, $"'{key}' must be {wanted}, not {KindOf(node)}");
        return null;
    }

    [GeneratedRegex(@"^[A-Za-z0-9_-]{1,64}\z")]
    private static partial Regex Name();
}
