using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using AgentNet.AI.Exchanges.Files;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Estimates tokens from the length of texts, before a model has counted them or if it never does.</summary>
internal static class TokenEstimate
{
    public const int BytesPerToken = 4;

    private const int TokensPerMessage = 10;
    private const int BytesPerPicture = 4000;
    private const int BytesPerCall = 110;
    private const int BytesPerArgument = 10;

    // A request is estimated several times.
    private static readonly ConditionalWeakTable<DataContent, StrongBox<int>> Documents = [];

    public static long Of(IEnumerable<ChatMessage> messages) => messages.Sum(Of);

    /// <summary>Each request counts all earlier messages of its conversation, so this serializes and allocates nothing for the usual ones.</summary>
    public static long Of(ChatMessage message)
    {
        var bytes = 0L;
        for (var index = 0; index < message.Contents.Count; index++) bytes += BytesOf(message.Contents[index]);
        return TokensPerMessage + (bytes / BytesPerToken) + (message.Contents.Count > 1 ? ThinkingBytesOf(message) / BytesPerToken : 0);
    }

    public static long Of(AIContent content) => BytesOf(content) / BytesPerToken;

    /// <summary>The instructions and the declarations of functions.</summary>
    public static long Of(ChatOptions? options)
    {
        var functions = options?.Tools?.OfType<AIFunctionDeclaration>().Sum(function => function.Description.Length + function.JsonSchema.GetRawText().Length);
        return ((functions ?? 0) + Encoding.UTF8.GetByteCount(options?.Instructions ?? "")) / BytesPerToken;
    }

    /// <summary>Returns the characters that a model has written.</summary>
    public static int LengthOf(IEnumerable<AIContent> contents) => contents.Sum(content => content switch
    {
        TextContent text => text.Text.Length,
        TextReasoningContent thinking => thinking.Text.Length,
        FunctionCallContent call => JsonSerializer.Serialize(call.Arguments, AIJsonUtilities.DefaultOptions).Length,
        _ => 0,
    });

    public static int ThinkingBytesOf(ChatMessage message) => message.Contents.Any(content => content is FunctionCallContent)
        ? message.Contents.OfType<TextReasoningContent>().Sum(thinking => Encoding.UTF8.GetByteCount(thinking.Text))
        : 0;

    private static int BytesOf(AIContent content) => content switch
    {
        TextContent text => Encoding.UTF8.GetByteCount(text.Text),
        TextReasoningContent => 0,
        FunctionCallContent { Arguments: Dictionary<string, object?> arguments } call =>
            BytesPerCall + call.Name.Length + call.CallId.Length + BytesOf(arguments),
        FunctionResultContent result when ToolResult.PartsOf(result.Result) is { } parts => parts.Sum(BytesOf),
        FunctionResultContent { Result: JsonElement json } => BytesOf(json),
        FunctionResultContent result => Encoding.UTF8.GetByteCount($"{result.Result}"),
        DataContent file when file.MediaType.StartsWith("application/pdf", StringComparison.OrdinalIgnoreCase) =>
            Documents.GetValue(file, pdf => new((int)Math.Min(int.MaxValue, PdfEstimate.TokensOf(pdf.Data) * BytesPerToken))).Value,
        DataContent or UriContent or HostedFileContent => BytesPerPicture,
        _ => JsonBytesOf(content),
    };

    private static int BytesOf(Dictionary<string, object?> arguments)
    {
        var bytes = 0;
        foreach (var (name, value) in arguments) bytes += BytesPerArgument + name.Length + (value is JsonElement json ? BytesOf(json) : JsonBytesOf(value));
        return bytes;
    }

    /// <summary>A character counts once also if it is escaped: \n as one byte, and \u00e4 as three.</summary>
    private static int BytesOf(JsonElement json)
    {
        var raw = json.ValueKind == JsonValueKind.Undefined ? [] : JsonMarshal.GetRawUtf8Value(json);
        return json.ValueKind == JsonValueKind.String ? raw.Length - 2 - raw.Count((byte)'\\') - (2 * raw.Count("\\u"u8)) : raw.Length;
    }

    private static int JsonBytesOf<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, AIJsonUtilities.DefaultOptions).Length;
}
