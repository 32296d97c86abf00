using AgentNet.Durable.Operations;
using AgentNet.Scores;

namespace AgentNet.AI.Evaluation.Replays;

/// <summary>A stored task beside its replay.</summary>
/// <param name="Reason">Why it was not compared, or why it lacks scores.</param>
internal sealed record ReplayedTask(string TaskId, ReplayOutcome Outcome, string? Reason = null)
{
    /// <summary>The last message of the user.</summary>
    public string? Question { get; init; }

    public ReplayAnswer? Original { get; init; }

    public ReplayAnswer? Replay { get; init; }
}

internal enum ReplayOutcome
{
    /// <summary>The same answer after the same calls.</summary>
    Same,

    Changed,

    /// <summary>The model made a call that has no recorded result, and the task was stopped there.</summary>
    UnrecordedCall,

    /// <summary>The model gave no answer.</summary>
    Failed,

    /// <summary>The task cannot be replayed safely or faithfully.</summary>
    Skipped,

    /// <summary>The replay has not reached the task, or the task was deleted.</summary>
    NotRun,
}

/// <summary>What a model did for one task.</summary>
/// <param name="Usage">Null if the task no longer lists all its requests.</param>
internal sealed record ReplayAnswer(string Text, IReadOnlyList<ReplayCall> Calls, ReplayUsage? Usage, IReadOnlyList<TaskScore> Scores);

internal sealed record ReplayCall(string Name, JsonElement Arguments)
{
    /// <summary>The order of the fields does not matter.</summary>
    public bool Matches(ReplayCall other) => Name == other.Name && JsonElement.DeepEquals(Arguments, other.Arguments);
}

/// <summary>What the agent's own model has used, without tools and sub-tasks.</summary>
/// <param name="Cost">Null if a model has no prices.</param>
internal sealed record ReplayUsage(long Tokens, double? Cost, long TimeMs)
{
    public static ReplayUsage Sum(IReadOnlyCollection<ReplayUsage> all) => new(
        all.Sum(one => one.Tokens), all.Any(one => one.Cost is null) ? null : Math.Round(all.Sum(one => one.Cost!.Value), 9), all.Sum(one => one.TimeMs));
}
