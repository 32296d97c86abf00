using System.Text.Json.Serialization;
using AgentNet.Durable.Recording;
using AgentNet.People;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Inspection;

/// <summary>The stored result of a model's function, and what else the function has changed. Most have only a result, which is stored as it is.</summary>
internal sealed record FunctionOutcome([property: JsonPropertyName(FunctionOutcome.Mark)] JsonElement Result)
{
    private const string Mark = "$result";

    private static readonly JsonSerializerOptions Json = new(ChatInput.Json) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault };

    /// <summary>The type of a result that clients treat differently from its JSON.</summary>
    public string? Type { get; init; }

    /// <summary>Whether the function has ended the loop.</summary>
    public bool Terminate { get; init; }

    /// <summary>The changed values of the agent's session.</summary>
    public Dictionary<string, JsonElement>? State { get; init; }

    public string[]? RemovedState { get; init; }

    public string[]? RemovedTools { get; init; }

    public bool AddsTools { get; init; }

    /// <summary>The approval of the call, if it has edits or a reason.</summary>
    public Answer? Amendment { get; init; }

    public static FunctionOutcome Read(JsonElement stored) => HasMark(stored) ? stored.Deserialize<FunctionOutcome>(Json)! : new FunctionOutcome(stored);

    // A result that looks like an outcome is wrapped too, so that it cannot change the session.
    public JsonElement Write() =>
        this is { Type: null, Terminate: false, State: null, RemovedState: null, RemovedTools: null, AddsTools: false, Amendment: null } && !HasMark(Result)
            ? Result
            : JsonSerializer.SerializeToElement(this, Json);

    private static bool HasMark(JsonElement json) => json.ValueKind == JsonValueKind.Object && json.TryGetProperty(Mark, out _);
}
