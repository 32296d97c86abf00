using AgentNet.Messages;

namespace AgentNet.Durable.Operations;

/// <summary>Submits the sub-task of a call in its own way, and reads more of it than its result, as the run of a keyed agent does.</summary>
internal interface ISubTaskFollower
{
    /// <summary>The call that runs the sub-task. Null in a method without a history.</summary>
    CallOperation? Call { get; set; }

    /// <inheritdoc cref="CallOperation.SharesUndos"/>
    bool SharesUndos { get; }

    Task<SubmittedTask> SubmitAsync(CancellationToken stop);

    /// <summary>Returns true if the caller has rejected the outcome of a sub-task. The request is then that of the one which takes its place.</summary>
    Task<bool> TryContinueAsync(TaskInfo ended);

    /// <summary>Called when the sub-task is open. A replay that finds it ended leaves this out.</summary>
    void Begin(string taskId, CancellationToken stop);

    /// <summary>Called when the sub-task has paused. The calling task does not fall asleep before this has ended.</summary>
    Task CatchUpAsync(CancellationToken stop);

    /// <summary>Called when the sub-task has completed, also in a replay, before the code gets the outcome.</summary>
    Task EndAsync(string taskId, TaskEnded ended, CancellationToken stop);
}
