using System.Runtime.InteropServices;
using System.Text;
using AgentNet.Durable;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>How a call of a function has ended.</summary>
internal enum ToolCallState
{
    Pending,
    Completed,
    Failed,
    Denied,
    Undone,

    /// <summary>Its exchange has ended before it had a result.</summary>
    Interrupted,
}

/// <summary>Tells the state of a call from its result, which is the only thing that transcripts, sessions and replays of all releases have.</summary>
internal static class CallResults
{
    public const string Denied = StoredVerdict.Denied;

    // The function loop of Microsoft.Extensions.AI begins its own results with these two.
    private const string Rejected = "Tool call invocation rejected";
    private const string Failed = "Error: ";

    public static ToolCallState StateOf(object? result) => result is JsonElement { ValueKind: JsonValueKind.Object } json
        ? (json.TryGetProperty("isError", out var flag) && flag.ValueKind == JsonValueKind.True ? ToolCallState.Failed : ToolCallState.Completed)
        : BeginningOf(result) switch
        {
            var text when text.StartsWith(Failed, StringComparison.Ordinal) => ToolCallState.Failed,
            var text when text.StartsWith(Denied, StringComparison.Ordinal) || text.StartsWith(Rejected, StringComparison.Ordinal) => ToolCallState.Denied,
            var text when text.StartsWith(StoredVerdict.Cancelled, StringComparison.Ordinal) => ToolCallState.Denied,
            _ => ToolCallState.Completed,
        };

    /// <summary>Each request to a model asks this for all results, so a long one is not decoded.</summary>
    private static string BeginningOf(object? result)
    {
        if (result is not JsonElement { ValueKind: JsonValueKind.String } json) return result as string ?? "";

        var text = JsonMarshal.GetRawUtf8Value(json)[1..];
        return Encoding.UTF8.GetString(text[..Math.Min(text.Length, StoredVerdict.Cancelled.Length)]);
    }
}
