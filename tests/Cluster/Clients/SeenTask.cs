using System.Text.Json;

namespace ClusterTests.Clients;

/// <summary>A task as a node describes it.</summary>
internal sealed record SeenTask(
    string Id, string State, JsonElement? Result, string? ResultPath, SeenProblem? Problem, DateTimeOffset? FinishedAt, IReadOnlyList<SeenAttempt> Attempts, SeenProgress? Progress)
{
    public DateTimeOffset? SubmittedAt { get; init; }

    public DateTimeOffset? AsleepSince { get; init; }

    public string? WaitsFor { get; init; }

    /// <summary>The attempts that an agent has started. Others were withdrawn before that, for example because their agent had just left.</summary>
    public IReadOnlyList<SeenAttempt> Runs => [.. Attempts.Where(attempt => attempt.StartedAt is not null)];

    /// <summary>Whether an agent had started the task, and another one had to start over.</summary>
    public bool WasInterrupted => Attempts.SkipLast(1).Any(attempt => attempt.StartedAt is not null);
}

internal sealed record SeenAttempt(string AgentId, string? Node, DateTimeOffset? StartedAt, bool? IsLate, SeenProblem? Problem);

internal sealed record SeenProgress(string Message);

internal sealed record SeenProblem(string Code, string Message);
