using System.Text.Json;
using System.Text.Json.Serialization;

namespace AgentNet;

/// <summary>A task as a node describes it.</summary>
/// <param name="State">pending, waiting, assigned, in-progress, completed, failed, timed-out or cancelled.</param>
/// <param name="AgentId">The agent of the newest attempt.</param>
/// <param name="Attempt">The number of attempts so far.</param>
/// <param name="AsksPersonSince">Set while the task waits for a person's answer.</param>
/// <param name="Result">Undefined until the task is completed, and for large results: <see cref="AgentNetHttpClient.WaitAsync{T}"/> returns results of any size.</param>
public sealed record RemoteTask(
    string Id, string Capability, string State, string? AgentId, int Attempt,
    DateTimeOffset? SubmittedAt, DateTimeOffset? StartedAt, DateTimeOffset? FinishedAt, DateTimeOffset? AsksPersonSince,
    RemoteTaskProgress? Progress, JsonElement Result, RemoteTaskProblem? Problem, IReadOnlyDictionary<string, string>? Labels)
{
    /// <summary>Undefined for large inputs: <see cref="AgentNetHttpClient.GetInputAsync{T}"/> returns inputs of any size.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public JsonElement Input { get; init; }

    /// <summary>Whether the task waits until its code is corrected or it is retried. Its state is pending, and its problem says why.</summary>
    public bool IsHeld { get; init; }

    /// <summary>A sub-task that is held, if there is one.</summary>
    public string? HeldSubTask { get; init; }

    /// <summary>The failed task that this one continues, then the one that that task has continued, and so on.</summary>
    public IReadOnlyList<string>? RetryOf { get; init; }

    /// <summary>The task that continues this failed one.</summary>
    public string? RetriedAs { get; init; }

    [JsonIgnore]
    public bool HasEnded => FinishedAt is not null;

    [JsonIgnore]
    public bool IsCompleted => State == "completed";
}

/// <summary>The progress of a task.</summary>
/// <param name="Fraction">The completed part, from 0 to 1.</param>
public sealed record RemoteTaskProgress(double Fraction, string? Message);

/// <summary>The reason why a task or an attempt failed.</summary>
/// <param name="Code">A stable code, unlike the message.</param>
public sealed record RemoteTaskProblem(string Code, string Message);
