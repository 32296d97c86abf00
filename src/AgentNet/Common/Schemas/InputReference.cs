using AgentNet.Messages;
using AgentNet.Tasks;
using Json.Pointer;

namespace AgentNet.Common.Schemas;

/// <summary>A <see cref="ResultOf"/> in the input of a task.</summary>
/// <param name="Place">The JSON Pointer of its place in the input.</param>
/// <param name="Path">The JSON Pointer of a part of the result, or empty for the whole result.</param>
internal sealed record InputReference(string Place, string TaskId, string Path)
{
    private static readonly byte[] Member = JsonSerializer.SerializeToUtf8Bytes(ResultOf.Member);

    public static IReadOnlyList<InputReference> FindAll(Payload? input)
    {
        // Most inputs have no references, and need not be parsed.
        if (input is not { BodyCase: Payload.BodyOneofCase.Inline, ContentType: "" } || input.Inline.Span.IndexOf(Member) < 0) return [];

        try
        {
            using var json = JsonDocument.Parse(input.Inline.Memory);
            return [.. FindAll(json.RootElement)];
        }
        catch (JsonException)
        {
            // The check against the schema reports this error.
            return [];
        }
        catch (InvalidOperationException wrong)
        {
            throw new AgentNetException("invalid-request", $"The input has a text that is not valid Unicode: {wrong.Message}");
        }
    }

    public static IEnumerable<InputReference> FindAll(JsonElement json, string place = "")
    {
        if (Read(json, place) is { } reference) return [reference];

        return json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject().SelectMany(member => FindAll(member.Value, $"{place}/{member.Name.Replace("~", "~0").Replace("/", "~1")}")),
            JsonValueKind.Array => json.EnumerateArray().SelectMany((item, index) => FindAll(item, $"{place}/{index}")),
            _ => [],
        };
    }

    /// <summary>Reads a reference, or returns null. An object with other members is normal data, and so is a text that cannot name a result.</summary>
    public static InputReference? Read(JsonElement json, string place = "")
    {
        if (json.ValueKind != JsonValueKind.Object || json.GetPropertyCount() != 1) return null;
        if (!json.TryGetProperty(ResultOf.Member, out var source) || source.ValueKind != JsonValueKind.String) return null;

        var text = source.GetString()!;
        var end = text.IndexOf('/') is >= 0 and var slash ? slash : text.Length;
        return TaskRequestRules.IsValidId(text[..end]) && JsonPointer.TryParse(text[end..], out _) ? new InputReference(place, text[..end], text[end..]) : null;
    }
}
