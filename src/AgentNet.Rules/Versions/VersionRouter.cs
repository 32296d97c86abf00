using AgentNet.Agents;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.Versions;

/// <summary>
/// Chooses the version of a program for an attempt, and a node that runs it. Agents stay where sharding has put them: an agent hands the attempt over
/// to that node. In the same way, an agent hands a task over if its own node rests, or is outside of the region of the task.
/// </summary>
internal sealed class VersionRouter(Func<IKnownAgents> agents, AgentBalancer balancer, TaskOptions options)
{
    private readonly HashSet<(string Version, string Pool, string Capability)> _lacking = [];
    private Dictionary<string, List<RunningVersion>> _byService = [];

    public Rollouts Rollouts { get; } = new();

    /// <summary>Whether any setting or rollout concerns the versions.</summary>
    public bool IsUsed => options.KeepVersion.Length > 0 || Rollouts.All.Count > 0;

    public IEnumerable<string> Services => _byService.Keys;

    /// <param name="running">The newest first. Empty while a node could not take over attempts: then they all run where their agents are.</param>
    public void See(IEnumerable<RunningVersion> running)
    {
        _byService = running.GroupBy(one => one.Service).ToDictionary(versions => versions.Key, versions => versions.ToList());
        _lacking.Clear();
    }

    /// <summary>Returns the running versions of a program, the newest first.</summary>
    public IReadOnlyList<RunningVersion> VersionsOf(string service) => _byService.GetValueOrDefault(service) ?? [];

    /// <summary>Notes that a version does not have the agent or capability of a task.</summary>
    public void NoteLack(OpenTask task, string version) => _lacking.Add((version, AgentId.PoolOf(task.Attempt!.AgentId), task.Request.Capability));

    /// <summary>Notes that sharding has put a thread on a version without its agent or capability. Returns whether another version may have it.</summary>
    /// <param name="version">Empty if that is not the case.</param>
    public bool TryAvoid(OpenTask task, string version)
    {
        var pool = AgentId.PoolOf(task.Attempt!.AgentId);
        if (version == "" || !task.IsConversation || agents().FindPool(pool) is not { IsWorker: false } agent) return false;

        NoteLack(task, version);
        return VersionsOf(agent.Service).Any(one => Offers(one, pool, task));
    }

    /// <summary>Returns the version for which a task waits, or null if any may run it.</summary>
    public ProgramVersion? FindKeeping(OpenTask task) =>
        task.KeptBy is { } kept && Rollouts.Find(kept.Service, kept.Version)?.State != RolloutState.Retired ? kept : null;

    /// <summary>Returns the version for which a task waits, if no node with that version takes its work.</summary>
    public ProgramVersion? FindMissing(OpenTask task) => FindKeeping(task) is { } kept
        && !VersionsOf(kept.Service).Any(one => one.Version == kept.Version && one.Nodes.Any(node => balancer.TakesWork(node, task))) ? kept : null;

    /// <summary>Adds the version and its node to an assignment, if they matter. Returns false if the task must wait for such a node.</summary>
    /// <param name="taken">Nodes that must not get the task.</param>
    /// <param name="isConfined">Whether only the youngest node may run the task, see <see cref="Quarantine"/>.</param>
    public bool TryRoute(OpenTask task, AttemptAssigned assigned, HashSet<string>? taken, bool isConfined)
    {
        if (task.Request.CallerNode != "" && !isConfined && TryRouteToCaller(task, assigned, taken)) return true;

        var mayStay = !isConfined && balancer.MayStayOn(task, assigned.Node) && !MayBeMisplaced(task, assigned);
        if (mayStay && !IsUsed && task.KeptBy is null) return true;

        var pool = AgentId.PoolOf(assigned.AgentId);
        if ((agents().Find(assigned.AgentId) ?? agents().FindPool(pool)) is not { IsWorker: false } agent || _byService.Count == 0) return true;

        var (service, kept) = (agent.Service, FindKeeping(task));
        var keeps = task.KeptBy is not null || options.KeepVersion.Contains(task.Request.Capability);
        var ofParent = task.Parent is { } parent && ProgramVersion.LastRunOf(parent.Info) is { } run && run.Route?.Service == service ? run.Version : null;
        if (mayStay && !keeps && ofParent is null && !HasRollout(service)) return true;

        var offering = VersionsOf(service).Where(one => Offers(one, pool, task)).ToList();
        if (offering.Count == 0 && kept is null) return true;

        // The versions and tags that a task requires are those of the agent on its own node.
        if (kept is null && !task.IsConversation && (task.Request.VersionRange != "" || task.Request.Tags.Count > 0))
            offering.RemoveAll(one => !one.Nodes.Contains(assigned.Node));

        var usable = offering.FindAll(one => one.Nodes.Any(node => balancer.TakesWork(node, task)));
        var route = new VersionRoute { Service = service, KeepsTask = keeps };
        var (chosen, other) = kept is null ? Choose(task, route, usable, ofParent) : Continue(task, route, usable, kept);
        if (chosen is null || FindNode(chosen) is not { } node) return false;

        route.Version = chosen.Version;
        route.Node = node;
        if (task.IsConversation && other is not null)
        {
            // Only the agent knows which version has answered last.
            if (FindNode(other) is not { } otherNode) return false;

            route.OtherVersion = other.Version;
            route.OtherNode = otherNode;
        }
        else
        {
            assigned.Version = chosen.Version;
            assigned.Node = node;
        }

        assigned.Route = route;
        return true;

        string? FindNode(RunningVersion version) => version.Nodes
            .Where(one => balancer.TakesWork(one, task) && (task.Needs.Count == 0 || task.IsConversation || balancer.Resources.Covers(one, task)))
            .TakeLast(isConfined ? 1 : int.MaxValue)
            .Where(one => balancer.HasRoom(one) && taken?.Contains(one) != true && (task.IsConversation || balancer.Resources.HasRoom(task, one)))
            .MinBy(one => one == assigned.Node ? -1 : balancer.AttemptsOn(one));
    }

    /// <summary>Returns the versions that get new work: the last deployed, or that of a rollout and its baseline. A withdrawn one is the last resort.</summary>
    /// <param name="usable">Versions of one program, the newest first.</param>
    public (RunningVersion? Newer, RunningVersion? Baseline) FindTargets(IReadOnlyList<RunningVersion> usable)
    {
        var open = usable.Where(one => !Rollouts.IsWithdrawn(one)).ToList();
        if (open.Count == 0) return (usable.Count == 0 ? null : usable[0], null);
        if (!HasRollout(open[0].Service)) return (open.Find(one => one.IsPreferred) ?? open[0], null);

        var index = Rollouts.FindInProgress(open[0].Service) is { } rollout ? open.FindIndex(one => one.Version == rollout.Version) : -1;
        return index >= 0 && index + 1 < open.Count ? (open[index], open[index + 1]) : (open[0], null);
    }

    /// <summary>Whether a rollout decides about all new work of a program. One that is in progress already does before its first node has joined.</summary>
    public bool HasRollout(string service)
    {
        if (Rollouts.FindInProgress(service) is not null) return true;

        var running = VersionsOf(service);
        return running.Count > 1 && (Rollouts.Find(service, running[0].Version) is not null || running.Any(Rollouts.IsWithdrawn));
    }

    /// <summary>Whether a node runs any version. Right after it has joined, that is not known yet.</summary>
    public bool Knows(string node) => _byService.Count == 0 || (FindVersionOn(node) is not null && !balancer.IsLost(node));

    private bool Offers(RunningVersion version, string pool, OpenTask task) => !_lacking.Contains((version.Version, pool, task.Request.Capability));

    /// <summary>The threads of all agents share their shards, so a thread may be on a version that cannot run its turn.</summary>
    private bool MayBeMisplaced(OpenTask task, AttemptAssigned assigned) => _lacking.Count > 0 && task.IsConversation
        && _lacking.Any(lack => lack.Capability == task.Request.Capability && lack.Pool == AgentId.PoolOf(assigned.AgentId));

    private RunningVersion? FindVersionOn(string node) => _byService.Values.SelectMany(all => all).FirstOrDefault(one => one.Nodes.Contains(node));

    /// <summary>Only the caller's node has its tools and services. So even a node that is full or drained gets the first attempt.</summary>
    private bool TryRouteToCaller(OpenTask task, AttemptAssigned assigned, HashSet<string>? taken)
    {
        var node = task.Request.CallerNode;
        var isAble = task.Info.AttemptCount == 0 ? !balancer.IsLost(node) && balancer.Locations.MayRunOn(task, node) : balancer.TakesWork(node, task);
        if (!isAble || taken?.Contains(node) == true || FindVersionOn(node) is not { } running) return false;
        if (FindKeeping(task) is { } kept && kept.Version != running.Version) return false;

        var keeps = task.KeptBy is not null || options.KeepVersion.Contains(task.Request.Capability);
        assigned.Route = new VersionRoute { Service = running.Service, Version = running.Version, Node = node, KeepsTask = keeps };
        assigned.Version = running.Version;
        assigned.Node = node;
        return true;
    }

    private (RunningVersion? Chosen, RunningVersion? Other) Choose(OpenTask task, VersionRoute route, List<RunningVersion> usable, string? ofParent)
    {
        var (newer, baseline) = FindTargets(usable);
        var chosen = usable.Find(one => one.Version == ofParent && !Rollouts.IsWithdrawn(one));
        if (baseline is null) return (chosen ?? newer, null);

        if (chosen is null)
        {
            var rollout = Rollouts.FindInProgress(route.Service)!;
            Rollouts.CompareWith(rollout, baseline.Version);
            chosen = RolloutTrial.IsInShare(rollout, task.IsConversation ? task.Request.Agent : task.Id) ? newer : baseline;
            route.Rollout = rollout.BeganAt;
        }

        return (chosen, chosen == newer ? baseline : newer);
    }

    private static (RunningVersion? Chosen, RunningVersion? Other) Continue(OpenTask task, VersionRoute route, List<RunningVersion> usable, ProgramVersion kept)
    {
        route.Rollout = ProgramVersion.LastRunOf(task.Info)!.Route.Rollout;
        return (usable.Find(one => one.Service == kept.Service && one.Version == kept.Version), null);
    }
}
