using AgentNet.Diagnosis;
using AgentNet.Fitness;
using AgentNet.Messages;
using AgentNet.Schedules;
using AgentNet.Storage.Replication;
using AgentNet.Zones;

namespace AgentNet.Node.Diagnosis;

/// <summary>The network at one moment, as one node sees it.</summary>
/// <param name="Statistics">The coordinator's last answer; null before the first one.</param>
/// <param name="Problem">Why the coordinator does not answer now.</param>
/// <param name="History">The last ten minutes, the oldest sample first.</param>
/// <param name="Failures">The newest tasks that failed.</param>
/// <param name="Crashing">Open tasks whose process has died repeatedly.</param>
internal sealed record NetworkHealth(
    DateTimeOffset At,
    IReadOnlyList<NodeHealth> Nodes,
    IReadOnlyList<(RegisteredAgent Agent, AgentStatus Status)> Agents,
    Statistics? Statistics,
    Problem? Problem,
    IReadOnlyList<WorkSample> History,
    IReadOnlyList<TaskInfo> Failures,
    IReadOnlyList<TaskInfo> Crashing)
{
    public static readonly NetworkHealth Unknown = new(DateTimeOffset.MinValue, [], [], null, null, [], [], []);

    public ClusterFitness Fitness { get; init; } = ClusterFitness.Quiet;

    /// <summary>Schedules that keep failing or are late.</summary>
    public IReadOnlyList<ScheduleInfo> Schedules { get; init; } = [];

    public IReadOnlyList<HeldTasks> Held { get; init; } = [];

    /// <summary>The events of questions that have failed and have no retry, newest first.</summary>
    public IReadOnlyList<TaskInfo> FailedEvents { get; init; } = [];

    /// <summary>The pending ones among the newest open tasks.</summary>
    public IReadOnlyList<TaskInfo> Pending { get; init; } = [];

    /// <summary>The replicas of a replicated store.</summary>
    public IReadOnlyList<ReplicaMember> Replicas { get; init; } = [];

    /// <summary>Why no PostgreSQL server accepts the writes of this node.</summary>
    public string? DatabaseProblem { get; init; }

    /// <summary>When a node last noticed that the database had lost writes.</summary>
    public DateTimeOffset? LostWritesAt { get; init; }

    /// <summary>What to do about a store in the data folder of this node that the network does not use.</summary>
    public string? UnusedStore { get; init; }

    public IReadOnlyList<Finding> Findings => field ??= DiagnosisRules.FindAll(this);
}

internal sealed record NodeHealth(string Name, string Service, string Version, bool IsReachable, bool HasSealKeys = false)
{
    public Location Location { get; init; } = Location.Unknown;

    /// <summary>The address of its replica, if the store is replicated.</summary>
    public string ReplicaAddress { get; init; } = "";
}
