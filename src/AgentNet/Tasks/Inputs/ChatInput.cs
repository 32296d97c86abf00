using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;
using Microsoft.Extensions.AI;

namespace AgentNet.Tasks.Inputs;

/// <summary>
/// An input that consists of messages. Its content type tells it from other inputs. The method of the capability gets only the text, so its schema
/// stays the same for all other callers.
/// </summary>
/// <param name="ResultSchema">The JSON Schema of the result that the caller wants instead of a text.</param>
internal sealed record ChatInput(IReadOnlyList<ChatMessage> Messages, ChatOptions? Options = null, string? ResultSchema = null)
{
    public const string ContentType = Payload.MessagesType;

    private const string OpeningContentType = "application/vnd.agentnet.opening+json";

    public static JsonSerializerOptions Json { get; } = new(AIJsonUtilities.DefaultOptions) { WriteIndented = false };

    /// <summary>The tools whose calls go back to the caller. Only a keyed agent sets them: no request over HTTP can.</summary>
    public IReadOnlyList<Tool>? Tools { get; init; }

    /// <summary>The position of the exchange that this one replaces, since its message was edited or is answered again. Only a chat sets it.</summary>
    public long? Replaces { get; init; }

    /// <summary>What the answers that the caller's exchange replaces have done. Only a keyed agent sets it, and earlier versions ignore it.</summary>
    public IReadOnlyDictionary<string, string>? ReplacedCalls { get; init; }

    /// <summary>True if the caller is a team, whose transcript has the calls of the answer too. Only a keyed agent sets it.</summary>
    public bool? SharesCalls { get; init; }

    /// <summary>True if the caller is a team whose members keep notes about the person. Only a keyed agent sets it.</summary>
    public bool? UsesNotes { get; init; }

    /// <summary>The id of the chat request that has sent the message, if its protocol has one.</summary>
    public string? RequestId { get; init; }

    /// <summary>Null unless code in C# has called the agent.</summary>
    public CallerInput? Caller { get; init; }

    /// <summary>Null if the exchange answers its messages.</summary>
    public Opening? Opening { get; init; }

    public static bool Is(Payload? input) => input?.ContentType is ContentType or OpeningContentType;

    public static bool IsOpening(Payload? input) => input?.ContentType == OpeningContentType;

    public static ChatInput Of(string text) => new([new ChatMessage(ChatRole.User, text)]);

    public static ChatInput Read(ReadOnlyMemory<byte> content) => JsonSerializer.Deserialize<ChatInput>(content.Span, Json)!;

    /// <summary>Reads the input of any task. One that is not made of messages becomes a message of the user.</summary>
    public static async Task<ChatInput> ReadAsync(Payload? input, PayloadStore payloads, CancellationToken cancellationToken)
    {
        var content = await payloads.ReadAsync(input, cancellationToken);
        return Is(input) ? Read(content) : Of(TextOf(content));
    }

    /// <summary>Returns a JSON string without its quotation marks, and any other content as it is.</summary>
    public static string TextOf(ReadOnlyMemory<byte> json) =>
        json.Span is [(byte)'"', ..] ? JsonSerializer.Deserialize<string>(json.Span)! : System.Text.Encoding.UTF8.GetString(json.Span);

    public string GetText() => string.Join("\n\n", Messages.Select(message => message.Text).Where(text => text != ""));

    public Payload ToPayload() => PayloadStore.ToInline(JsonSerializer.SerializeToUtf8Bytes(this, Json), Opening is null ? ContentType : OpeningContentType);

    /// <summary>Returns what the method of a capability with this schema gets.</summary>
    public byte[] ToInput(string schema) =>
        JsonSerializer.SerializeToUtf8Bytes(TextInput.Of(GetText(), new PayloadSchema(schema, isTrusted: true)), AgentJson.Options);

    public sealed record Tool(string Name, string Description, JsonElement Schema);
}
