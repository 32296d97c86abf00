using System.CommandLine;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AgentNet.Agents;
using AgentNet.Gateway;

namespace AgentNet.Cli;

/// <summary>Reads an input from the command line: name=Ada age=36, JSON, a file, or text that is converted to fit the schema.</summary>
internal static partial class JsonInput
{
    /// <summary>Names of fields that take a whole sentence, unlike a name or an expression.</summary>
    public static IReadOnlyList<string> TextFields { get; } = ["text", "message", "question", "prompt", "query", "request"];

    public static Argument<string[]> CreateArgument() =>
        new("INPUT") { Description = "NAME=VALUE ..., or a text, or JSON, or @FILE, or - for standard input", Arity = ArgumentArity.ZeroOrMore };

    /// <param name="words">The arguments as they were typed.</param>
    /// <param name="findSchemaAsync">The JSON Schema of the input; empty when any input is accepted. Only called when the words can be parsed.</param>
    public static async Task<RawJson?> ReadAsync(string[] words, Func<Task<string>> findSchemaAsync)
    {
        if (words.Length == 0) return null;

        Check(words);
        if (words.All(IsField)) return ToRaw(ReadFields(words) is var fields && await findSchemaAsync() is { Length: > 0 } schema ? Fit(fields, words, JsonNode.Parse(schema)) : fields);
        return words[0] switch
        {
            "-" => await ReadContentAsync(StandardStreams.OpenInput(), "Standard input"),
            ['@', _, ..] file => await ReadContentAsync(File.OpenRead(file[1..]), file[1..]),
            var text => ParseJson(text, "The input") is { } json && !IsWord(json) ? ToRaw(json) : await ReadTextAsync(text),
        };

        async Task<RawJson> ReadContentAsync(Stream stream, string origin)
        {
            var content = await DecodeAsync(stream, origin);
            return ParseJson(content, origin) is { } json && (!IsWord(json) || new PayloadSchema(await findSchemaAsync()).FindViolation(ToRaw(json).Utf8) is null)
                ? ToRaw(json)
                : await ReadTextAsync(content);
        }

        async Task<RawJson> ReadTextAsync(string text) => ToRaw(OfText(text, await findSchemaAsync()));
    }

    /// <summary>Refuses input that is wrong under every schema, before a node is asked for the schema.</summary>
    public static void Check(string[] words)
    {
        if (words.All(IsField)) ReadFields(words);
        else if (words.Length > 1) throw Wrong($"'{words.First(word => !IsField(word))}' is not NAME=VALUE. Put quotes around text with spaces.");
        else if (words[0] is ['@', _, ..] file) File.OpenRead(file[1..]).Dispose();
        else if (words[0] != "-") ParseJson(words[0], "The input");
    }

    /// <summary>Converts text to fit a schema: to a string, a number, or an object with one field.</summary>
    public static JsonNode OfText(string text, string schema)
    {
        var input = TextInput.Of(text, schema);
        return new PayloadSchema(schema).FindViolation(ToRaw(input).Utf8) is not null && FindTextField(JsonNode.Parse(schema)) is { } field ? new JsonObject { [field] = text } : input;
    }

    public static string? FindTextField(JsonNode? schema) => TextFields.FirstOrDefault(field => TypesOf(schema?["properties"]?[field]).Contains("string"));

    public static string[] TypesOf(JsonNode? schema) => schema is not JsonObject || schema["type"] is not { } type ? [] : type is JsonArray several ? [.. several.Select(one => $"{one}")] : [$"{type}"];

    /// <summary>Reads JSON, or else text. So text does not need quotes within quotes.</summary>
    public static JsonNode? ReadValue(string text)
    {
        try
        {
            return JsonNode.Parse(text);
        }
        catch (JsonException)
        {
            return text;
        }
    }

    public static bool IsField(string word) => Field().IsMatch(word);

    /// <summary>Decodes UTF-8, or the encoding that a byte order mark names.</summary>
    private static async Task<string> DecodeAsync(Stream stream, string origin)
    {
        using var reader = new StreamReader(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true));
        try
        {
            return await reader.ReadToEndAsync();
        }
        catch (DecoderFallbackException)
        {
            throw Wrong($"{origin} is not UTF-8. Save it as UTF-8.");
        }
    }

    private static JsonObject ReadFields(string[] words)
    {
        var input = new JsonObject();
        foreach (var field in words.Select(word => word.Split('=', 2)))
        {
            if (!input.TryAdd(field[0], ReadValue(field[1]))) throw Wrong($"'{field[0]}' is given twice.");
        }

        return input;
    }

    /// <summary>Restores text that was read as a number or a field, if the schema wants text: a person may be called 42, and a text may begin with "E=".</summary>
    private static JsonNode Fit(JsonObject input, string[] words, JsonNode? schema)
    {
        if (words is [var text] && TakesOnlyText(schema, input)) return text;

        foreach (var field in words.Select(word => word.Split('=', 2)))
        {
            if (TakesOnlyText(schema?["properties"]?[field[0]], input[field[0]])) input[field[0]] = field[1];
        }

        return input;
    }

    /// <summary>Whether a schema allows text, but not the type of this value.</summary>
    private static bool TakesOnlyText(JsonNode? schema, JsonNode? value)
    {
        // This stands for the result of another task, which may be text.
        if (value is JsonObject { Count: 1 } reference && Common.Schemas.InputReference.Read(JsonElement.Parse(reference.ToJsonString())) is not null)
            return false;

        var types = TypesOf(schema);
        return types.Contains("string") && !types.Contains(value?.GetValueKind() switch
        {
            null => "null",
            JsonValueKind.True or JsonValueKind.False => "boolean",
            JsonValueKind.Number => types.Contains("integer") ? "integer" : "number",
            var kind => $"{kind}".ToLowerInvariant(),
        });
    }

    /// <summary>Whether the value is a number, true, false or null, and so may be meant as text.</summary>
    private static bool IsWord(JsonElement json) => json.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array or JsonValueKind.String);

    /// <summary>Parses JSON, and returns null for other text. Text that begins with '{' must be valid JSON.</summary>
    private static JsonElement? ParseJson(string text, string origin)
    {
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException) when (!text.TrimStart().StartsWith('{'))
        {
            return null;
        }
        catch (JsonException wrong)
        {
            throw Wrong($"{origin} begins like JSON, but is not valid: {wrong.Message} Text that begins with '{{' can be given as NAME=VALUE.");
        }
    }

    private static RawJson ToRaw<T>(T json) => new(JsonSerializer.SerializeToUtf8Bytes(json));

    private static AgentNetException Wrong(string message) => new("invalid-input", message);

    [GeneratedRegex(@"^[A-Za-z_][\w.-]*=")]
    private static partial Regex Field();
}
