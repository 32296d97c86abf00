using System.Text.Json.Serialization;

namespace AgentNet.People;

/// <summary>A user's answer to a question.</summary>
/// <param name="By">The user's name, if it is known.</param>
public sealed record Answer(string Text, string? By = null)
{
    /// <summary>Stands for the answer to an approval that has expired. It is never stored.</summary>
    internal static Answer Expired { get; } = new("expired");

    /// <summary>Why the user has said yes or no, if they have given a reason.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; init; }

    /// <summary>The arguments that the user has changed in the call that they approve.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? Arguments { get; init; }

    /// <summary>Only in the response of the HTTP API to an answer: true if the task that has asked is held, and so has not gone on.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal bool? IsHeld { get; init; }
}
