using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Sealing;
using Google.Protobuf;

namespace AgentNet.Messages;

public sealed partial class Payload
{
    /// <summary>The content type of an input that consists of the messages of a chat.</summary>
    internal const string MessagesType = "application/vnd.agentnet.messages+json";

    /// <summary>Creates a payload, such as the input of a task, from any object that can be written as JSON.</summary>
    public static Payload FromObject(object? value) => OfBytes(JsonSerializer.SerializeToUtf8Bytes(value, AgentJson.Options));

    /// <summary>Reads the content without the store, and decrypts it if necessary. Returns false if it is only in the store, or cannot be decrypted.</summary>
    public bool TryRead(out ReadOnlyMemory<byte> content)
    {
        content = default;
        if (BodyCase != BodyOneofCase.Inline) return false;
        if (SealedFor == "")
        {
            content = Inline.Memory;
            return true;
        }

        var opened = SealKey.TryOpenPayload(SealedFor, Inline.Span);
        content = opened;
        return opened is not null;
    }

    internal static Payload OfBytes(ReadOnlyMemory<byte> content, string contentType = "") =>
        new() { Inline = UnsafeByteOperations.UnsafeWrap(content), ContentType = contentType };
}
