using AgentNet.Messages;
using AgentNet.Versions;
using Google.Protobuf;

namespace AgentNet.Tasks;

/// <summary>Versions of a program that run side by side.</summary>
public sealed partial class TaskQueue
{
    private readonly VersionStatistics _byVersion = new();

    internal VersionRouter Versions => field ??= new(agents, _agents, options);

    internal ByteString? TakeChangedRollouts() => Versions.Rollouts.TakeChanged(clock);

    internal IMessage ChangeRollout(ChangeRollout change)
    {
        var (service, version) = (change.Service, change.Version);
        var isKnown = Versions.Rollouts.Find(service, version) is not null || FindVersions().Any(one => one.Service == service && one.Version == version);
        if (!isKnown && change.State != RolloutState.Sharing)
            return new Problem("invalid-request", $"{service} {version} neither runs nor keeps tasks. `agentnet versions` lists the versions.");

        return Versions.Rollouts.Change(change, Versions.VersionsOf(service), Now) ?? (IMessage)new VersionReport { Versions = { FindVersions() } };
    }

    internal VersionReport ReportVersions() => new() { Versions = { FindVersions() }, Work = { _byVersion.Work.Select(work => work.Clone()) } };

    /// <summary>Returns the status of versions for the statistics, which is empty in a network that keeps no tasks and has no rollouts.</summary>
    private ByteString SummarizeVersions() =>
        Versions.IsUsed || _byVersion.StoredSleepers.Any() ? new VersionReport { Versions = { FindVersions() } }.ToByteString() : ByteString.Empty;

    /// <summary>Returns the versions that run, keep tasks, or have a rollout that an operator should know of.</summary>
    private IEnumerable<VersionStatus> FindVersions()
    {
        var kept = Index.Kept.Select(some => (Version: some.Key, Count: (long)some.Value))
            .Concat(_byVersion.StoredSleepers).AggregateBy(some => some.Version, 0L, (sum, some) => sum + some.Count).ToDictionary();
        var running = Versions.Services.SelectMany(Versions.VersionsOf).Select(one => new ProgramVersion(one.Service, one.Version));
        var newest = Versions.Rollouts.All.Reverse().DistinctBy(rollout => rollout.Service).Where(rollout => rollout.IsInProgress || rollout.Reason != "");
        var all = running.Union(kept.Keys).Union(newest.Select(rollout => new ProgramVersion(rollout.Service, rollout.Version)));
        return all.OrderBy(version => version.Service, StringComparer.Ordinal).Select(version => StatusOf(version, kept.GetValueOrDefault(version)));
    }

    private VersionStatus StatusOf(ProgramVersion version, long keptTasks)
    {
        var running = Versions.VersionsOf(version.Service).Where(one => one.Nodes.Count > 0).ToList();
        var own = running.Find(one => one.Version == version.Version);
        var (newer, baseline) = Versions.FindTargets(running);
        var rollout = Versions.Rollouts.Find(version.Service, version.Version)?.Clone();
        rollout?.Trials.Clear();
        rollout?.FailedConversations.Clear();
        return new VersionStatus
        {
            Service = version.Service,
            Version = version.Version,
            Nodes = own?.Nodes.Count ?? 0,
            KeptTasks = rollout?.State == RolloutState.Retired ? 0 : keptTasks,
            GetsNewWork = own is not null && (own == newer || own == baseline || !Versions.IsUsed),
            Rollout = rollout,
        };
    }
}
