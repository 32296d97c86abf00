using System.Text;
using Microsoft.Extensions.AI;

namespace AgentNet.Metering;

/// <summary>Estimates tokens from the length of texts, before a model has counted them or if it never does.</summary>
internal static class TokenEstimate
{
    public const int BytesPerToken = 4;

    private const int TokensPerMessage = 10;
    private const int BytesPerPicture = 4000;

    public static long Of(IEnumerable<ChatMessage> messages) => messages.Sum(Of);

    public static long Of(ChatMessage message) => TokensPerMessage + (message.Contents.Sum(content => content switch
    {
        TextContent text => Encoding.UTF8.GetByteCount(text.Text),
        TextReasoningContent => 0,
        FunctionResultContent result => Encoding.UTF8.GetByteCount($"{result.Result}"),
        DataContent or UriContent or HostedFileContent => BytesPerPicture,
        _ => JsonSerializer.SerializeToUtf8Bytes(content, AIJsonUtilities.DefaultOptions).Length,
    }) / BytesPerToken) + (ThinkingBytesOf(message) / BytesPerToken);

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
}
