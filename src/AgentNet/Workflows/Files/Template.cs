using System.Text.RegularExpressions;
using AgentNet.Agents;
using AgentNet.Common;

namespace AgentNet.Workflows.Files;

/// <summary>
/// JSON in which texts can refer to values, such as "${stages.files.result[0].path}". A text that is one reference becomes the
/// value itself; within a longer text the value is written out. "$${" stands for a plain "${".
/// </summary>
internal static partial class Template
{
    private static readonly string[] Roots = ["inputs", "stages", "item", "index"];

    /// <summary>Whether the text is one reference and nothing else.</summary>
    public static bool IsReference(string text) => References().Match(text) is { Length: > 0 } match && match.Length == text.Length && text != "$${";

    public static bool HasReference(string text) => References().Matches(text).Any(match => match.Value != "$${");

    /// <exception cref="FormatException">A reference is malformed.</exception>
    public static IEnumerable<Reference> ReferencesOf(string text) =>
        References().Matches(text).Where(match => match.Value != "$${").Select(Parse);

    /// <exception cref="FormatException">A reference points to a value that does not exist.</exception>
    public static JsonNode? Fill(JsonNode? template, IReadOnlyDictionary<string, JsonNode?> values) => template switch
    {
        JsonObject members => new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, Fill(member.Value, values)))),
        JsonArray items => new JsonArray([.. items.Select(item => Fill(item, values))]),
        JsonValue value when value.GetValueKind() == JsonValueKind.String => Fill(value.GetValue<string>(), values),
        _ => template?.DeepClone(),
    };

    /// <summary>Writes out the values to which a text refers.</summary>
    /// <exception cref="FormatException">A reference points to a value that does not exist.</exception>
    public static string FillText(string text, IReadOnlyDictionary<string, JsonNode?> values) =>
        References().Replace(text, match => match.Value == "$${" ? "${" : Find(Parse(match), values) switch
        {
            null => "null",
            JsonValue value when value.GetValueKind() == JsonValueKind.String => value.GetValue<string>(),
            var value => YamlText.UnescapeSurrogates(value.ToJsonString(AgentJson.Options)),
        });

    private static JsonNode? Fill(string text, IReadOnlyDictionary<string, JsonNode?> values) =>
        IsReference(text) ? Find(Parse(References().Match(text)), values)?.DeepClone() : FillText(text, values);

    private static Reference Parse(Match match)
    {
        if (!match.Value.EndsWith('}')) throw new FormatException($"{match.Value} has no closing brace");

        var path = Path().Match(match.Groups["reference"].Value.Trim());
        if (!path.Success) throw new FormatException($"{match.Value} is not a reference; write it like ${{stages.files.result[0].path}}");

        var steps = path.Groups["step"].Captures.Select(step => step.Value).ToArray();
        return Roots.Contains(steps[0])
            ? new Reference(match.Value, steps)
            : throw new FormatException($"{match.Value} begins with '{steps[0]}'{NearestName.Suggest(steps[0], Roots)}");
    }

    /// <summary>A path into null returns null: a failed task has no result, and a stage that proceeds without it reads null.</summary>
    private static JsonNode? Find(Reference reference, IReadOnlyDictionary<string, JsonNode?> values)
    {
        var value = values.GetValueOrDefault(reference.Steps[0]);
        foreach (var step in reference.Steps.Skip(1))
        {
            value = value switch
            {
                null => null,
                JsonObject members when members.TryGetPropertyValue(step, out var member) => member,
                JsonArray items when int.TryParse(step, out var index) && index >= 0 && index < items.Count => items[index],
                JsonObject members => throw Missing($", only {string.Join(", ", members.Select(member => member.Key).Take(10))}"),
                JsonArray items => throw Missing($" in a list of {items.Count}"),
                _ => throw Missing(" in a single value"),
            };

            FormatException Missing(string found) => new($"{reference}: there is no '{step}'{found}");
        }

        return value;
    }

    [GeneratedRegex(@"\$\$\{|\$\{(?<reference>[^}]*)\}?")]
    private static partial Regex References();

    [GeneratedRegex(@"^(?<step>[^.\[\]]+)(\.(?<step>[^.\[\]]+)|\[(?<step>\d+)\])*$")]
    private static partial Regex Path();

    /// <summary>The steps of ${stages.files.result[0]} are "stages", "files", "result" and "0".</summary>
    internal sealed record Reference(string Text, string[] Steps)
    {
        /// <summary>The stage that it reads, if any.</summary>
        public string? Stage => Steps is ["stages", var id, ..] ? id : null;

        public override string ToString() => Text;
    }
}
