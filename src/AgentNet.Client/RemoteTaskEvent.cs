using System.Text.Json;
using System.Text.Json.Serialization;

namespace AgentNet;

/// <summary>An event of a task.</summary>
/// <param name="Kind">task-added, task-assigned, task-started, task-progressed, task-partial, task-retried, task-restarted, task-completed, task-failed and others.</param>
/// <param name="State">The final state of the task; null if it has not ended.</param>
/// <param name="Content">A part of the result, or the result unless it is large.</param>
/// <param name="RetryAt">The time of the next attempt.</param>
public sealed record RemoteTaskEvent(
    string Kind, string? TaskId, DateTimeOffset? At, string? Capability, string? AgentId, string? State,
    RemoteTaskProgress? Progress, JsonElement Content, RemoteTaskProblem? Problem, DateTimeOffset? RetryAt)
{
    /// <summary>The id of the event. Pass it to <see cref="AgentNetHttpClient.ReadEventsAsync"/> to continue after this event.</summary>
    [JsonIgnore]
    public string? Id { get; init; }

    /// <summary>In task-partial: the member of a team that has written the part.</summary>
    public string? Member { get; init; }
}
