using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using AgentNet.AI.Inspection;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Files;

/// <summary>
/// Reads results of tools that consist of parts: contents of Microsoft.Extensions.AI, the JSON that steps and sessions make of these, and the blocks
/// of MCP. Links stay text, since a tool must not make the server of a model fetch anything.
/// </summary>
internal static class ToolResult
{
    private static readonly string[] FieldsOfContent = ["$type", "text", "uri", "fileId", "mediaType", "name", "annotations", "additionalProperties"];

    /// <summary>Returns texts, files and references to stored files. Returns null for a result that is any other value.</summary>
    public static List<AIContent>? PartsOf(object? result) => result switch
    {
        AIContent content => [ToPart(content)],
        IEnumerable<AIContent> contents => [.. contents.Select(ToPart)],
        JsonElement { ValueKind: JsonValueKind.Array } list => ReadList(list),
        JsonElement { ValueKind: JsonValueKind.Object } json => ReadContent(json) is { } part ? [part] : ReadMcpResult(json),
        _ => null,
    };

    public static JsonElement Write(IEnumerable<AIContent> parts) => JsonSerializer.SerializeToElement(parts, ChatInput.Json);

    /// <summary>Returns the texts as lines, with a note for each file.</summary>
    public static string TextOf(IEnumerable<AIContent> parts) => string.Join('\n', parts.Select(part => part switch
    {
        HostedFileContent file => $"[A file of the type {file.MediaType}]",
        DataContent file => $"[A file of the type {file.MediaType}]",
        _ => $"{part}",
    }));

    /// <summary>Returns a result for the transcript of another conversation, which could not open its files.</summary>
    public static object? WithoutFiles(object? result) => PartsOf(result) is { } parts ? TextOf(parts) : result;

    /// <summary>Whether a result refers to files of its conversation. This is asked of all earlier results in each request, and parses hardly any.</summary>
    public static bool HasStoredFiles(object? result) =>
        result is JsonElement { ValueKind: JsonValueKind.Array } list && JsonMarshal.GetRawUtf8Value(list).IndexOf("\"hostedFile\""u8) >= 0
        && ReadList(list)?.Exists(MessageFiles.IsStored) == true;

    /// <summary>Returns the parts with those of one type replaced, or null if the result has none of them.</summary>
    public static async Task<List<AIContent>?> ReplaceAsync<T>(object? result, Func<T, Task<AIContent>> replace)
        where T : AIContent
    {
        if (PartsOf(result) is not { } parts || !parts.Exists(part => part is T)) return null;

        for (var index = 0; index < parts.Count; index++)
            if (parts[index] is T part) parts[index] = await replace(part);
        return parts;
    }

    /// <summary>Returns a copy with another result, which keeps the marks for failure and caching.</summary>
    public static FunctionResultContent With(this FunctionResultContent content, object? result) =>
        new(content.CallId, result) { Exception = content.Exception, AdditionalProperties = content.AdditionalProperties };

    /// <summary>The name of the payload in which a task keeps all parts of a tool's answer for models, if its result has only some.</summary>
    public static string NameOfParts(ReadOnlySpan<byte> result) => $"parts {TaskIds.Hash(result.ToArray())}";

    private static AIContent ToPart(AIContent content) => content switch
    {
        DataContent file => ToPart(file.Data, file.MediaType, file.Name),
        _ when content is TextContent || MessageFiles.IsStored(content) => content,
        _ => new TextContent(JsonSerializer.Serialize(content, ChatInput.Json)),
    };

    private static AIContent ToPart(ReadOnlyMemory<byte> content, string? named, string? name)
    {
        var type = FileType.Find(content.Span);
        if (type is null && FileType.LooksLikeText(content.Span) && Utf8.IsValid(content.Span) && !FileType.IsPictureOrPdf(named ?? ""))
            return new TextContent($"{(name is null ? "" : $"[The file {name} contains:]\n")}{Encoding.UTF8.GetString(content.Span)}");

        return new DataContent(content, type ?? FileType.Parse(named)) { Name = name };
    }

    private static List<AIContent>? ReadList(JsonElement list)
    {
        if (!list.EnumerateArray().All(item => IsText(item, "$type") || IsText(item, "type") || IsText(item, "uri"))) return null;

        var parts = list.EnumerateArray().Select(item => (Item: item, Part: ReadContent(item) ?? ReadBlock(item))).ToList();
        return parts.TrueForAll(one => one.Part is null) ? null : parts.ConvertAll(one => one.Part ?? new TextContent(
            Read(one.Item, "type") == "text" && Read(one.Item, "text") is { } text ? text : one.Item.GetRawText()));
    }

    /// <summary>McpClientTool returns the whole answer of its server if that has structured content or an error.</summary>
    private static List<AIContent>? ReadMcpResult(JsonElement json)
    {
        if (!json.TryGetProperty("content", out var blocks) || blocks.ValueKind != JsonValueKind.Array || ReadList(blocks) is not { } parts) return null;

        var rest = JsonObject.Create(json)!;
        rest.Remove("content");
        if (rest.Count > 0) parts.Add(new TextContent(rest.ToJsonString(ChatInput.Json)));
        return parts;
    }

    /// <summary>The types of a program may have the same discriminators, so content with other fields is left as it is.</summary>
    private static AIContent? ReadContent(JsonElement json)
    {
        // The items of a list of DataContent have no discriminator.
        var type = Read(json, "$type") ?? (Read(json, "uri")?.StartsWith("data:", StringComparison.Ordinal) == true ? "data" : null);
        if (type is null || json.EnumerateObject().Any(field => !FieldsOfContent.Contains(field.Name))) return null;

        try
        {
            return type switch
            {
                "text" when !IsText(json, "name") && Read(json, "text") is { } text => new TextContent(text),
                "data" when Read(json, "uri") is { } uri => ToPart(new DataContent(uri) { Name = Read(json, "name") }),
                "hostedFile" when Read(json, "fileId") is { } id && MessageFiles.IsId(id) =>
                    new HostedFileContent(id) { MediaType = Read(json, "mediaType"), Name = Read(json, "name") },
                _ => null,
            };
        }
        catch (Exception wrong) when (wrong is ArgumentException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Reads a block of MCP other than plain text.</summary>
    private static AIContent? ReadBlock(JsonElement block) => Read(block, "type") switch
    {
        "image" or "audio" when IsText(block, "mimeType") => ReadFile(block, "data"),
        "resource" when block.TryGetProperty("resource", out var resource) && Read(resource, "uri") is { } uri =>
            Read(resource, "text") is { } text ? new TextContent($"[The resource {uri} contains:]\n{text}") : ReadFile(resource, "blob"),
        _ => null,
    };

    private static AIContent? ReadFile(JsonElement json, string name) =>
        IsText(json, name) && json.GetProperty(name).TryGetBytesFromBase64(out var content) ? ToPart(content, Read(json, "mimeType"), name: null) : null;

    private static bool IsText(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String;

    private static string? Read(JsonElement json, string name) => IsText(json, name) ? json.GetProperty(name).GetString() : null;
}
