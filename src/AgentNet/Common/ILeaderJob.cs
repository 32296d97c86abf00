namespace AgentNet.Common;

/// <summary>
/// Periodic work that only the leader of the cluster does, such as deleting expired rows. Register it with <see cref="LeaderJobs.AddLeaderJob"/>.
/// When the leader changes, two nodes may run the job at once, so it must be safe to repeat.
/// </summary>
internal interface ILeaderJob
{
    /// <summary>The time between runs. The first one is at most a minute after the node has become the leader. Null turns the job off.</summary>
    TimeSpan? Interval { get; }

    /// <summary>Does the work once. An exception is logged, and the job runs again after its interval.</summary>
    Task RunAsync(CancellationToken cancellationToken);
}
