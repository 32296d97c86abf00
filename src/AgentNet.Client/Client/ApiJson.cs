using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace AgentNet.Client;

/// <summary>The types that the API reads and writes, except inputs and results.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Submission))]
[JsonSerializable(typeof(RemoteTask))]
[JsonSerializable(typeof(RemoteTaskEvent))]
[JsonSerializable(typeof(List<RemoteQuestion>))]
[JsonSerializable(typeof(AnswerToQuestion))]
[JsonSerializable(typeof(Cancellation))]
[JsonSerializable(typeof(CancelledTasks))]
[JsonSerializable(typeof(RemoteRetryOptions))]
[JsonSerializable(typeof(RemoteRetry))]
[JsonSerializable(typeof(TaskHistory))]
[JsonSerializable(typeof(TokenRequest))]
[JsonSerializable(typeof(RemoteToken))]
[JsonSerializable(typeof(Refusal))]
[JsonSerializable(typeof(TalkingAgent))]
internal sealed partial class ApiJson : JsonSerializerContext;

internal sealed record AnswerToQuestion(string Answer, string? By);

internal sealed record TokenRequest(
    string Person, string Agent, string? Tenant, IReadOnlyList<string>? Only, RemoteBudget? Budget, IReadOnlyList<string>? Roles, long? LifetimeMs);

internal sealed record Cancellation(string? Reason);

internal sealed record CancelledTasks(int Cancelled);

internal sealed record TaskHistory(IReadOnlyList<RemoteOperation> Operations);

/// <summary>Problem details as nodes write them.</summary>
internal sealed record Refusal(string? Code, string? Detail);

internal sealed record TalkingAgent(string Name, IReadOnlyList<OfferedCapability> Capabilities);

internal sealed record OfferedCapability(string Name, JsonElement InputSchema)
{
    /// <summary>Returns the text itself, or an object with the text as its only required field.</summary>
    public JsonNode ToInput(string text) =>
        InputSchema.ValueKind == JsonValueKind.Object && InputSchema.TryGetProperty("required", out var required) && required.GetArrayLength() == 1
            ? new JsonObject { [required[0].GetString()!] = text }
            : JsonValue.Create(text);
}
