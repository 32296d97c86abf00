namespace AgentNet;

/// <summary>What a retry does.</summary>
/// <param name="RetryId">The task that continues the work. A held task continues under its own id.</param>
/// <param name="Existing">Whether the task was retried before. The lists are then empty, and nothing new starts.</param>
/// <param name="Kept">Finished work that is not done again.</param>
/// <param name="Again">Finished work that is done again.</param>
/// <param name="AfterFailure">Work that finished after the failure, such as a refund. The retry does not undo it.</param>
/// <param name="FailedDependencies">The failed tasks on which this one depends. They must be retried first.</param>
/// <param name="NeedsConfirmation">Whether the retry is refused without <see cref="RemoteRetryOptions.Confirm"/>.</param>
public sealed record RemoteRetry(
    string TaskId, string RetryId, bool IsHeld, bool Existing,
    IReadOnlyList<RemoteOperation> Kept, IReadOnlyList<RemoteOperation> Again, IReadOnlyList<RemoteOperation> AfterFailure,
    IReadOnlyList<string> FailedDependencies, bool NeedsConfirmation)
{
    // Earlier releases do not send these lists.
    private readonly IReadOnlyList<RemoteOperation>? _undone;
    private readonly IReadOnlyList<RemoteOperation>? _notUndone;

    /// <summary>Work that the failed task has undone, and that is done again.</summary>
    public IReadOnlyList<RemoteOperation> Undone { get => _undone ?? []; init => _undone = value; }

    /// <summary>Work that stays done because of <see cref="RemoteRetryOptions.SkipUndo"/> or <see cref="RemoteRetryOptions.GiveUp"/>.</summary>
    public IReadOnlyList<RemoteOperation> NotUndone { get => _notUndone ?? []; init => _notUndone = value; }
}
