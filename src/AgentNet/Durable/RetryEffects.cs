namespace AgentNet.Durable;

/// <summary>What a retry does with the finished work of a failed task.</summary>
/// <param name="Kept">Work that is not done again.</param>
/// <param name="Again">Work that is done again.</param>
/// <param name="AfterFailure">Kept work that followed the failure, such as a refund in a catch block. The retry does not undo it.</param>
/// <param name="Undone">Work that the task has undone, and that is done again.</param>
internal sealed record RetryEffects(
    IReadOnlyList<OperationSummary> Kept, IReadOnlyList<OperationSummary> Again, IReadOnlyList<OperationSummary> AfterFailure,
    IReadOnlyList<OperationSummary> Undone);
