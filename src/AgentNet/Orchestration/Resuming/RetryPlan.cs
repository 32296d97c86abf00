namespace AgentNet.Retries;

/// <summary>What a retry does. See docs/durable/failures.md.</summary>
/// <param name="TaskId">The task that has failed or is held.</param>
/// <param name="RetryId">The task that continues it. A held task continues under its own id.</param>
public sealed record RetryPlan(string TaskId, string RetryId)
{
    public bool IsHeld { get; init; }

    /// <summary>Whether the task was retried before. The lists are then empty, and nothing new starts.</summary>
    public bool Existing { get; init; }

    /// <summary>Finished work that is not done again.</summary>
    public IReadOnlyList<TaskOperation> Kept { get; init; } = [];

    /// <summary>Finished work that is done again.</summary>
    public IReadOnlyList<TaskOperation> Again { get; init; } = [];

    /// <summary>Work that finished after the failure, such as a refund. The retry does not undo it.</summary>
    public IReadOnlyList<TaskOperation> AfterFailure { get; init; } = [];

    /// <summary>Work that the failed task has undone, and that is done again.</summary>
    public IReadOnlyList<TaskOperation> Undone { get; init; } = [];

    /// <summary>Work that stays done because of <see cref="RetryOptions.SkipUndo"/> or <see cref="RetryOptions.GiveUp"/>.</summary>
    public IReadOnlyList<TaskOperation> NotUndone { get; init; } = [];

    /// <summary>The failed tasks on which this one depends. They must be retried first.</summary>
    public IReadOnlyList<string> FailedDependencies { get; init; } = [];

    /// <summary>Whether the retry is refused without <see cref="RetryOptions.Confirm"/>.</summary>
    public bool NeedsConfirmation => Again.Count > 0 || AfterFailure.Count > 0 || NotUndone.Count > 0;
}
