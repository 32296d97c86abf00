using System.Globalization;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace AgentNet.Workflows.Files;

/// <summary>Parses YAML 1.2, and therefore JSON, into nodes that know their position in the text.</summary>
internal static partial class YamlText
{
    private const int MaxDepth = 64;

    /// <exception cref="YamlException">The text is not valid YAML, or uses a feature that workflow files do not support.</exception>
    public static YamlNode Parse(string text)
    {
        text = UnescapeSurrogates(text);
        Check(text);
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        return stream.Documents[0].RootNode;
    }

    /// <summary>Replaces the escaped surrogate pairs of JSON, such as those of emoji, by their characters: YAML cannot read such pairs, and neither can people.</summary>
    public static string UnescapeSurrogates(string json) => SurrogatePairs().Replace(json, letter => Regex.Unescape(letter.Value));

    public static JsonNode? ToJson(YamlNode node) => node switch
    {
        YamlMappingNode mapping => new JsonObject(mapping.Select(entry => KeyValuePair.Create(KeyOf(entry.Key), ToJson(entry.Value)))),
        YamlSequenceNode sequence => new JsonArray([.. sequence.Select(ToJson)]),
        YamlScalarNode { Style: ScalarStyle.Plain } scalar => ToJson(scalar.Value!),
        _ => JsonValue.Create(((YamlScalarNode)node).Value),
    };

    public static string KeyOf(YamlNode key) => (key as YamlScalarNode)?.Value ?? throw new YamlException(key.Start, key.End, "a key must be text");

    /// <summary>Rejects dangerous texts before nodes are built: aliases can expand a small file to any size, and deep nesting can overflow the stack.</summary>
    private static void Check(string text)
    {
        var parser = new Parser(new StringReader(text));
        var (depth, documents) = (0, 0);
        try
        {
            while (parser.MoveNext())
            {
                var current = parser.Current!;
                depth += current.NestingIncrease;
                var problem = current switch
                {
                    AnchorAlias => "aliases are not supported; write the value out",
                    NodeEvent { Anchor.IsEmpty: false } => "anchors are not supported; write the value out",
                    NodeEvent { Tag.IsEmpty: false } node => $"the tag {node.Tag} is not supported",
                    DocumentStart when ++documents > 1 => "a file holds one document; a second one begins here",
                    StreamEnd when documents == 0 => "the file is empty",
                    _ when depth > MaxDepth => $"nested deeper than {MaxDepth} levels",
                    _ => null,
                };
                if (problem is not null) throw new YamlException(current.Start, current.End, problem);
            }
        }
        catch (YamlException error) when (error.Message.Contains("tab as indentation") && FindTab(text) is { } tab)
        {
            // The parser reports only the start of the block that contains the tab.
            throw new YamlException(tab, tab, error.Message);
        }
        catch (InvalidOperationException)
        {
            // Some texts, such as "a: [1, 2" before another key, break the parser's internal state.
            var end = parser.Current!.End;
            throw new YamlException(end, end, "something is not closed here");
        }
    }

    private static Mark? FindTab(string text)
    {
        var lines = text.Split('\n');
        var line = Array.FindIndex(lines, line => line.TrimStart(' ').StartsWith('\t'));
        return line < 0 ? null : new Mark(0, line + 1, lines[line].IndexOf('\t') + 1);
    }

    private static JsonNode? ToJson(string plain) => plain switch
    {
        "" or "~" or "null" or "Null" or "NULL" => null,
        "true" or "True" or "TRUE" => JsonValue.Create(true),
        "false" or "False" or "FALSE" => JsonValue.Create(false),
        _ when long.TryParse(plain, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole) => JsonValue.Create(whole),

        // Keep the digits as written: 1.10 may be a version, and a number may have more digits than a double.
        _ when JsonNumber().IsMatch(plain) && double.IsFinite(double.Parse(plain, CultureInfo.InvariantCulture)) => JsonNode.Parse(plain),
        _ when Number().IsMatch(plain) && double.Parse(plain, CultureInfo.InvariantCulture) is var number && double.IsFinite(number) =>
            JsonValue.Create(number),
        _ => JsonValue.Create(plain),
    };

    [GeneratedRegex(@"(?<=(?<!\\)(\\\\)*)\\u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}")]
    private static partial Regex SurrogatePairs();

    [GeneratedRegex(@"^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?\z")]
    private static partial Regex JsonNumber();

    [GeneratedRegex(@"^[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?$")]
    private static partial Regex Number();
}
