using System.Text.Json;

namespace AgentNet.EntityFrameworkCore;

/// <summary>The content of an entry that sends a signal.</summary>
internal sealed record OutboxSignal(string Key, JsonElement Content, bool ForAll, TimeSpan? KeepFor, string TraceParent)
{
    // The content has passed the limit of the network's own serializer.
    private static readonly JsonSerializerOptions Json = new() { MaxDepth = 1000, RespectRequiredConstructorParameters = true };

    /// <summary>The WorkOrigin of the agent that has added the entry, or null.</summary>
    public byte[]? Origin { get; init; }

    public static OutboxSignal Parse(byte[] bytes) => JsonSerializer.Deserialize<OutboxSignal>(bytes, Json) ?? throw new JsonException("The signal is null.");

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, Json);
}
