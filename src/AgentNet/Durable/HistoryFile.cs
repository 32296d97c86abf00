using System.Text.Json.Serialization;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>What `agentnet task ID --export` writes: all that a test needs to run the method of a task again. Nothing in it is encrypted.</summary>
/// <param name="TaskId">With its tenant, since code may use it in the input of a call.</param>
/// <param name="Conversation">The agent, if the task belongs to a conversation.</param>
/// <param name="At">When the task fell asleep, or else when it was exported.</param>
/// <param name="Values">The results of steps, the signals and the ends of delays, by their slots.</param>
/// <param name="History">A <see cref="HistoryRow"/> with all entries.</param>
internal sealed record HistoryFile(
    int Format,
    string TaskId,
    string Capability,
    string Conversation,
    IReadOnlyList<string> Labels,
    DateTimeOffset At,
    JsonElement Input,
    IReadOnlyDictionary<string, JsonElement> Values,
    JsonElement History)
{
    /// <summary>Users keep these files in their repositories, so later versions must read this format.</summary>
    public const int NewestFormat = 1;

    public static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true, MaxDepth = 128,
    };

    /// <summary>The person to whom the task belongs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Person { get; init; }

    public HistoryRow ReadEntries() => new JsonParser(JsonParser.Settings.Default.WithIgnoreUnknownFields(true)).Parse<HistoryRow>(History.GetRawText());
}
