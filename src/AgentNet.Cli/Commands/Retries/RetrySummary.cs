using AgentNet.Messages;
using AgentNet.Retries;

namespace AgentNet.Cli.Commands.Retries;

/// <summary>What `agentnet retry` has done with many tasks, as --json prints it.</summary>
internal sealed class RetrySummary
{
    /// <summary>The retries that were started, or would be in a dry run.</summary>
    public List<RetryPlan> Retried { get; init; } = [];

    public List<Refusal> Refused { get; init; } = [];

    /// <summary>The number of tasks that were skipped because they have a retry.</summary>
    public int AlreadyRetried { get; set; }

    /// <summary>The number of tasks that were skipped because their root is retried instead.</summary>
    public int SubTasks { get; set; }

    /// <summary>The number of retries that have completed, with --wait.</summary>
    public int? Completed { get; set; }

    /// <summary>The retries that have failed or are held, with --wait.</summary>
    public List<Refusal>? Failed { get; set; }

    internal sealed record Refusal(string TaskId, Problem Problem);
}
