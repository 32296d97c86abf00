using AgentNet.Messages;
using AgentNet.Workflows;

namespace AgentNet.Orchestration.Workflows;

/// <summary>What the failed runs before a retry have done in one stage. See <see cref="EarlierRuns"/>.</summary>
internal sealed class EarlierStage
{
    /// <summary>The newest task for each item of the stage, by the position of the item.</summary>
    public Dictionary<int, EndedItem> Tasks { get; } = [];

    /// <summary>The begin and the end of its wait, if it had begun to wait.</summary>
    public DateTimeOffset[]? Times { get; set; }

    /// <summary>The signal that it has taken, or JSON's null if none came in time. Null if the wait had not ended.</summary>
    public JsonElement? Signal { get; set; }

    /// <summary>Its status in the newest run in which it ended. Only this tells of items that failed before they became tasks.</summary>
    public StageStatus? Status { get; set; }

    /// <summary>Whether later stages have dealt with its failure. A retry then leaves it failed, or an order would be paid in both ways.</summary>
    public bool StaysFailed { get; set; }

    public int Completed => Tasks.Values.Count(task => task.Outcome.State == TaskState.Completed);

    /// <summary>Returns the outcome that an item keeps, or null if its task has to run.</summary>
    public TaskEnded? FindOutcome(int index) => Tasks.GetValueOrDefault(index)?.Outcome switch
    {
        { State: TaskState.Completed } completed => completed,
        _ when !StaysFailed => null,
        var failed => failed ?? new TaskEnded { State = TaskState.Failed, Problem = Status?.Problem },
    };

    /// <param name="RetryOf">The tasks that this one has continued.</param>
    public sealed record EndedItem(string TaskId, IReadOnlyList<string> RetryOf, TaskEnded Outcome);
}
