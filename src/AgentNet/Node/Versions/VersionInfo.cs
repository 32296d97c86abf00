using AgentNet.Messages;

namespace AgentNet.Node.Versions;

/// <summary>One version of a program, as the API shows it.</summary>
/// <param name="State">serving, sharing, finishing, unneeded, missing, withdrawn or retired.</param>
/// <param name="Share">Its share of new work in percent, during a rollout.</param>
/// <param name="KeptTasks">The open and sleeping tasks that only this version may continue.</param>
/// <param name="IsNeeded">Whether it gets new work or keeps tasks.</param>
/// <param name="Reason">Why the network has withdrawn it.</param>
/// <param name="Note">The same in words, with what to do. Null for a version that simply runs.</param>
internal sealed record VersionInfo(
    string Service, string Version, string State, int Nodes, int? Share, long KeptTasks, bool IsNeeded, string? Reason, string? Note)
{
    public const string Missing = "missing";

    /// <summary>Reads the versions from statistics, which have none in a network that keeps no tasks and has no rollouts.</summary>
    public static IReadOnlyList<VersionStatus> StatusIn(Statistics? statistics) =>
        statistics is null ? [] : VersionReport.Parser.ParseFrom(statistics.Versions).Versions;

    /// <summary>Returns the notes of the versions that run or are expected, or null if there are none.</summary>
    public static List<string>? FindNotes(Statistics? statistics) => StatusIn(statistics).Select(Of)
        .Where(info => info.Nodes > 0 || info.IsNeeded || info.Share is not null)
        .Select(info => info.Note).OfType<string>().ToList() is [_, ..] notes ? notes : null;

    public static VersionInfo Of(VersionStatus status)
    {
        var (rollout, state) = (status.Rollout, StateOf(status));
        var reason = rollout is { Reason.Length: > 0 } ? rollout.Reason : null;
        var sentences = Describe(status, state, reason).ToList();
        return new VersionInfo(
            status.Service,
            status.Version,
            state,
            status.Nodes,
            rollout is { IsInProgress: true } ? rollout.Share : null,
            status.KeptTasks,
            status.GetsNewWork || status.KeptTasks > 0,
            reason,
            sentences.Count == 0 ? null : $"{status.Service} {status.Version} {string.Join(" It ", sentences)}");
    }

    private static string StateOf(VersionStatus status) => status switch
    {
        { Nodes: 0, KeptTasks: > 0 } => Missing,
        { Rollout.State: RolloutState.Retired } => "retired",
        { Rollout.State: RolloutState.Withdrawn } => "withdrawn",
        { Rollout.IsInProgress: true } => "sharing",
        { GetsNewWork: true } => "serving",
        { KeptTasks: > 0 } => "finishing",
        _ => "unneeded",
    };

    private static IEnumerable<string> Describe(VersionStatus status, string state, string? reason)
    {
        var name = $"{status.Service} {status.Version}";
        var tasks = status.KeptTasks == 1 ? "1 task that it has begun" : $"{status.KeptTasks} tasks that it has begun";
        if (status.Rollout is { IsWithdrawn: true }) yield return reason is null ? "is withdrawn." : $"is withdrawn: {reason}";
        if (status.Rollout is { IsInProgress: true, Share: var share })
            yield return status.Nodes == 0 ? $"gets {share} % of new work once a node runs it." : $"gets {share} % of new work while an older version runs.";

        if (state == Missing)
            yield return $"runs on no node, and is needed for {tasks}. Start it again, or let another version continue: `agentnet versions retire {name}`.";
        else if (status is { GetsNewWork: true, Rollout.IsWithdrawn: true })
            yield return "gets all work nevertheless, since no other version runs.";
        else if (status is { GetsNewWork: false, Nodes: > 0 })
            yield return status.KeptTasks > 0 ? $"is still needed for {tasks}." : "is no longer needed: its nodes can stop.";
    }
}
