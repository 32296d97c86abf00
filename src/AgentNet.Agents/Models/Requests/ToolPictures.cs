using System.Text.Json;
using AgentNet.ReadyAgents.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>
/// Shows a model the pictures that tools return. The protocol allows only text as the result of a tool, so the pictures follow in a message
/// of the user. A model that does not accept pictures gets a note for each instead.
/// </summary>
internal sealed class ToolPictures(IChatClient model) : DelegatingChatClient(model)
{
    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = new Request([.. messages]);
        return Resend.WholeAsync(() => base.GetResponseAsync(request.Messages, options, cancellationToken), request.RemovePicturesAsync);
    }

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = new Request([.. messages]);
        return Resend.StreamAsync(
            () => base.GetStreamingResponseAsync(request.Messages, options, cancellationToken), request.RemovePicturesAsync, cancellationToken);
    }

    private static (List<ChatMessage> Messages, bool HasPictures) Show(List<ChatMessage> messages, bool areSent)
    {
        var (shown, pictures, hasPictures) = (new List<ChatMessage>(), new List<AIContent>(), false);
        foreach (var message in messages)
        {
            // The pictures follow after the results of all calls.
            if (message.Role != ChatRole.Tool) Flush();
            if (message.Role != ChatRole.Tool || !message.Contents.Any(content => HasPicture(content)))
            {
                shown.Add(message);
                continue;
            }

            var changed = message.Clone();
            changed.Contents = [.. message.Contents.Select(content => HasPicture(content) ? Take((FunctionResultContent)content) : content)];
            shown.Add(changed);
        }

        Flush();
        return (shown, hasPictures);

        FunctionResultContent Take(FunctionResultContent result)
        {
            var text = ((JsonElement)result.Result!).EnumerateArray().Select(part =>
            {
                if (!IsPicture(part)) return part.TryGetProperty("text", out var words) && words.ValueKind == JsonValueKind.String ? words.GetString()! : part.GetRawText();
                if (!areSent) return "[A picture, which you cannot see.]";
                pictures.Add(new DataContent(part.GetProperty("data").GetBytesFromBase64(), part.GetProperty("mimeType").GetString()!));
                return $"[Picture {pictures.Count}, see below.]";
            });
            return new FunctionResultContent(result.CallId, string.Join('\n', text));
        }

        void Flush()
        {
            if (pictures.Count == 0) return;
            hasPictures = true;
            shown.Add(new ChatMessage(ChatRole.User, [new TextContent("The pictures that the tools have returned, in order:"), .. pictures]));
            pictures = [];
        }
    }

    private static bool HasPicture(AIContent content) => content is FunctionResultContent { Result: JsonElement { ValueKind: JsonValueKind.Array } parts } && parts.EnumerateArray().Any(IsPicture);

    /// <summary>Whether a part of a result is a picture in the format of MCP.</summary>
    private static bool IsPicture(JsonElement part) =>
        part.ValueKind == JsonValueKind.Object
        && part.TryGetProperty("type", out var type) && type.ValueKind == JsonValueKind.String && type.ValueEquals("image")
        && part.TryGetProperty("mimeType", out var mime) && mime.ValueKind == JsonValueKind.String && mime.GetString()!.StartsWith("image/", StringComparison.Ordinal)
        && part.TryGetProperty("data", out var data) && data.ValueKind == JsonValueKind.String && data.TryGetBytesFromBase64(out _);

    private sealed class Request(List<ChatMessage> messages)
    {
        private (List<ChatMessage> Messages, bool HasPictures) _shown = Show(messages, areSent: true);

        public List<ChatMessage> Messages => _shown.Messages;

        public ValueTask<bool> RemovePicturesAsync(Exception error, Refusal refusal)
        {
            if (!_shown.HasPictures || refusal is not ({ Status: 400 or 404 or 413 or 415 or 422 } or { Status: 500, Kind: RefusalKind.Invalid }))
                return new(false);

            _shown = Show(messages, areSent: false);
            return new(true);
        }
    }
}
