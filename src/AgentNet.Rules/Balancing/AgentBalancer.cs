using System.Runtime.InteropServices;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Resources;
using AgentNet.Tasks;
using AgentNet.Zones;
using Semver;

namespace AgentNet.Balancing;

/// <summary>Tracks the load and performance of all agents, and chooses an agent for each task by the strategy of the capability.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentBalancer(Func<IKnownAgents> agents, TaskOptions options, StrategyChoice strategies, Random random)
{
    /// <summary>The node of workers, which run outside of all nodes.</summary>
    internal const string OutsideOfNodes = "outside";

    // Ranks come before the score of the strategy. A retry prefers another agent than the one that failed.
    private const int HandsOver = -1;
    private const int FailedLast = 0;
    private const int InTrouble = 1;
    private const int Fine = 2;

    // A silent agent is usually moving to another node, which takes up to 15 s if a node dies at the same time.
    private const long SilenceTime = 10_000;

    // If more agents can do a task, this many of them are compared, so that the choice takes no longer with ten thousand.
    private const int AgentsToCompare = 50;

    private static readonly AgentPerformance Unknown = new();

    private readonly Dictionary<string, Dictionary<string, AgentPerformance>> _performances = [];   // by capability and agent
    private readonly Dictionary<string, double> _turns = [];   // by capability
    private readonly Dictionary<string, int> _tasksSinceTrial = [];   // by capability
    private readonly Dictionary<string, int> _attemptsByAgent = [];
    private readonly Dictionary<string, int> _attemptsByNode = [];
    private readonly Dictionary<string, long> _inputBytesByNode = [];
    private readonly Dictionary<string, long> _silentUntil = [];
    private readonly HashSet<string> _leavingNodes = [];   // includes nodes that have left, whose work was not lost by a crash
    private HashSet<string> _members = [];
    private HashSet<string> _unreachable = [];
    private bool _hasLostNode;
    private long _choices;
    private long _now;

    internal NodeResources Resources { get; } = new();

    internal NodeLocations Locations { get; } = new();

    internal IEnumerable<string> Members => _members;

    /// <summary>The nodes that are unfit or draining. Until their agents have moved, these hand their attempts over to other nodes.</summary>
    internal IReadOnlySet<string> Resting { get; set; } = new HashSet<string>();

    public void SeeNodes(HashSet<string> members, HashSet<string> unreachable, long now)
    {
        // A coordinator that has just started may have replaced one whose node died.
        _hasLostNode = _members.Count == 0 || _members.Any(node => !members.Contains(node) && !IsLeaving(node));
        (_members, _unreachable, _now) = (members, unreachable, now);

        // Entries can also lie in the future, if the clock was set back.
        foreach (var (agentId, end) in _silentUntil)
            if (end < now || end > now + SilenceTime) _silentUntil.Remove(agentId);

        foreach (var (capability, byAgent) in _performances)
        {
            foreach (var (agentId, performance) in byAgent)
                if (performance.IsForgotten(now)) byAgent.Remove(agentId);
            if (byAgent.Count == 0) _performances.Remove(capability);
        }
    }

    public void NodeIsLeaving(string node) => _leavingNodes.Add(node);

    public IEnumerable<string> DrainedNodes => _leavingNodes.Where(_members.Contains);

    public bool IsLeaving(string node) => _leavingNodes.Contains(node);

    /// <summary>The node of a conversation is unknown until it answers. If any node was lost since then, it may have been that one.</summary>
    public bool IsLost(string node) => node == "" ? _hasLostNode : node != OutsideOfNodes && !_members.Contains(node);

    public bool IsUnreachable(string node) => _unreachable.Contains(node);

    /// <summary>Excludes an agent that has not confirmed an attempt, until it answers or SilenceTime has passed.</summary>
    public void AgentIsSilent(string agentId, long now) => _silentUntil[agentId] = now + SilenceTime;

    public void AgentAnswered(string agentId) => _silentUntil.Remove(agentId);

    public int AttemptsOf(string agentId) => _attemptsByAgent.GetValueOrDefault(agentId);

    public void Occupy(Attempt attempt)
    {
        Add(_attemptsByAgent, attempt.AgentId, 1);
        Add(_attemptsByNode, attempt.Node, 1);
    }

    public void Release(Attempt attempt)
    {
        Add(_attemptsByAgent, attempt.AgentId, -1);
        Add(_attemptsByNode, attempt.Node, -1);
    }

    /// <summary>Counts the input of a task that works. One that waits for sub-tasks does not count, or those could not start.</summary>
    internal void CountInput(OpenTask task, int change)
    {
        if (task.LargeInputSize == 0) return;

        var node = task.Attempt!.Node;
        if ((CollectionsMarshal.GetValueRefOrAddDefault(_inputBytesByNode, node, out _) += change * task.LargeInputSize) == 0) _inputBytesByNode.Remove(node);
    }

    /// <summary>Records that an agent was chosen for a task.</summary>
    public void CountChoice(OpenTask task, long now)
    {
        if (task.IsConversation) return;

        var performance = PerformanceOf(task);
        performance.Choose(++_choices, now);
        var (strategy, capability) = (strategies.For(task.Request), task.Request.Capability);
        if (strategy is Fastest)
            _tasksSinceTrial[capability] = task.Attempt!.Choice is { IsTrial: true } ? 0 : Math.Min(TasksSinceTrial(capability) + 1, Fastest.TasksPerTrial);
        if (strategy is not WeightedRoundRobin || agents().Find(task.Attempt!.AgentId) is not { } agent) return;

        _turns[capability] = performance.TakeTurn(_turns.GetValueOrDefault(capability), agent.EffectiveWeight);
    }

    /// <summary>Records the outcome of an attempt.</summary>
    public void CountResult(OpenTask task, bool isCompleted, long now)
    {
        if (task.IsConversation) return;

        // The start time is by the clock of another machine, so the time of the choice is used.
        var seconds = Math.Max(1, now - task.Attempt!.AssignedAt) / 1000.0;
        PerformanceOf(task).Add(isCompleted, seconds, AttemptsOf(task.Attempt.AgentId), now);
    }

    /// <param name="task">The task that needs an agent.</param>
    /// <param name="taken">Nodes that must not get the task. The entry "" excludes all, since it stands for a conversation whose node is unknown.</param>
    public AttemptAssigned? Choose(OpenTask task, HashSet<string>? taken = null) => Choose(task, taken, freed: null);

    /// <param name="freed">An agent that has just ended another task, and so probably has room.</param>
    internal AttemptAssigned? Choose(OpenTask task, HashSet<string>? taken, RegisteredAgent? freed)
    {
        var request = task.Request;
        if (taken is { Count: > 0 } && (task.IsConversation || taken.Contains(""))) return null;

        // A conversation takes one turn at a time. Cluster sharding chooses its node, which is known when it answers.
        if (task.IsConversation) return CanTalk(request.Agent) && Locations.HasNodeFor(task) ? new AttemptAssigned { AgentId = request.Agent } : null;

        var last = task.Info.Attempts.Count > 0 ? task.Info.Attempts[^1].AgentId : "";
        var strategy = strategies.For(request);
        var declined = task.Info.DeclinedBy.Count == 0 ? null : task.Info.DeclinedBy.ToHashSet();
        var performances = _performances.GetValueOrDefault(request.Capability);

        // Other strategies promise shares or turns, which a preference would break.
        var origin = strategy is LeastLoaded ? task.Origin : null;
        var forecast = strategy is Fastest ? new Forecast(performances, TasksSinceTrial(request.Capability) + 1 >= Fastest.TasksPerTrial, _now) : null;
        AgentLoad best = default;
        var (highest, equals, rivals, able, compared) = ((Rank: int.MinValue, Score: double.NaN), 0, 0, 0, 0);
        foreach (var agent in FindCandidates(request, freed))
        {
            if (able > 0 && compared >= AgentsToCompare) break;
            if (!Locations.MayTake(task, agent)) continue;

            compared++;
            var running = AttemptsOf(agent.Id);
            if (!HasRoom(agent, running) || !Fits(agent, task) || taken?.Contains(agent.Node) == true || declined?.Contains(agent.Id) == true) continue;
            if (task.Needs.Count > 0 && !Resources.HasRoom(task, agent.ResourceNode)) continue;
            if (task.LargeInputSize > 0 && !HasMemory(agent, task)) continue;

            var load = (performances?.GetValueOrDefault(agent.Id) ?? Unknown).ToLoad(agent, running, _now);
            if (forecast is not null) load = forecast.AddTo(load);
            var score = strategy.Score(origin is null ? load : load with { Running = running + Locations.DistanceOf(agent, origin) });
            var value = (Rank: agent.Id == last ? FailedLast : IsInTrouble(load) ? InTrouble : Fine, Score: score);
            if (!agent.IsWorker && !MayStayOn(task, agent.Node)) value.Rank = HandsOver;
            able++;
            if (value.Rank > highest.Rank) rivals = 0;
            if (value.Rank >= highest.Rank) rivals++;

            var comparison = value.CompareTo(highest);
            if (comparison < 0) continue;

            equals = comparison > 0 ? 1 : equals + 1;
            if (random.Next(equals) == 0) best = load;
            highest = value;
        }

        if (able == 0) return null;

        var choice = new AgentChoice { Rivals = rivals, PassedOver = able - rivals, Running = best.Running, IsTrial = best.IsDueForTrial };
        if (origin is not null) choice.IsNear = Locations.DistanceOf(best.Agent, origin) == 0;
        if (strategy.Name != LeastLoaded.StrategyName) choice.Strategy = strategy.Name;
        var assigned = new AttemptAssigned { AgentId = best.Agent.Id, Node = best.Agent.IsWorker ? OutsideOfNodes : best.Agent.Node, Choice = choice };
        if (best.Agent.IsWorker) assigned.Version = best.Agent.Version;
        if (task.Needs.Count > 0) assigned.Host = best.Agent.Host;
        return assigned;
    }

    /// <summary>Returns the agents that offer the capability. If there are many, they begin with the freed one and continue at a random place.</summary>
    private IEnumerable<RegisteredAgent> FindCandidates(TaskRequest request, RegisteredAgent? freed)
    {
        if (request.Agent != "" && agents().Find(request.Agent) is { } named) return [named];

        var all = agents().Offering(request.Capability);
        return all is IList<RegisteredAgent> { Count: > AgentsToCompare } many ? Rotate(many, freed) : all;
    }

    private IEnumerable<RegisteredAgent> Rotate(IList<RegisteredAgent> many, RegisteredAgent? freed)
    {
        var start = random.Next(many.Count);
        var others = Enumerable.Range(0, many.Count).Select(index => many[(start + index) % many.Count]);
        return freed is null ? others : others.Where(agent => agent.Id != freed.Id).Prepend(freed);
    }

    /// <summary>Names the tags and versions that the task requires, if no agent for its capability has them. Otherwise returns null.</summary>
    internal string? ExplainRequirements(OpenTask task)
    {
        var request = task.Request;
        if (task.IsConversation || (request.Tags.Count == 0 && request.VersionRange == "")) return null;

        var offering = agents().Offering(request.Capability);
        if (!offering.Any() || offering.Any(agent => Fits(agent, request))) return null;

        var required = request.Tags.Select(tag => $"the tag '{tag}'");
        if (request.VersionRange != "") required = required.Append($"a version in '{request.VersionRange}'");
        if (request.Agent != "") required = required.Prepend($"the name '{request.Agent}'");
        return $"No agent for '{request.Capability}' has {string.Join(" and ", required)}. The task starts when such an agent joins.";
    }

    /// <summary>Explains why no node with the resources that the task needs can run it. Returns null if it only waits for a free agent.</summary>
    internal string? ExplainNeeds(OpenTask task)
    {
        if (task.Needs.Count == 0) return null;
        if (Resources.Explain(task) is { } full) return full;

        return agents().Offering(task.Request.Capability).Any(agent => CanDo(agent, task) && Resources.HasRoom(task, agent.ResourceNode))
            ? null
            : $"No agent for '{task.Request.Capability}' runs on a node that has {string.Join(" and ", task.Needs)} free. Move one there with `agentnet agents move`.";
    }

    /// <summary>Explains that no node has memory for the input of a task now. Returns null if one has.</summary>
    internal string? ExplainMemory(OpenTask task) => task is { LargeInputSize: > 0, IsConversation: false } && _inputBytesByNode.Count > 0
        && !agents().Offering(task.Request.Capability).Any(agent => HasMemory(agent, task))
            ? "Its input is large, and the nodes work on other large ones. To run more at a time, raise AgentNet:Tasks:MaxInputBytesPerNode."
            : null;

    /// <summary>Whether any agent that has not declined could do the task, now or later.</summary>
    public bool HasOtherThanDeclined(OpenTask task)
    {
        var declined = task.Info.DeclinedBy.Append(task.Attempt!.AgentId).ToHashSet();
        return !task.IsConversation && agents().Offering(task.Request.Capability).Any(agent => CanDo(agent, task) && !declined.Contains(agent.Id));
    }

    /// <summary>Whether the agent meets the requirements of the request. Its load does not matter here.</summary>
    public static bool Fits(RegisteredAgent agent, TaskRequest request) =>
        (request.Agent == "" || request.Agent == agent.Id || request.Agent == agent.Name)
        && (request.Tags.Count == 0 || request.Tags.All(agent.Tags.Contains))
        && (request.VersionRange == "" || (SemVersion.TryParse(agent.Version, out var version) && version.Satisfies(request.VersionRange)))
        && (request.Capability == "" || agent.Capabilities.Contains(request.Capability));

    internal static bool Fits(RegisteredAgent agent, OpenTask task) =>
        Fits(agent, task.Request) && (task.Worker is not { } worker || worker == agent.Name) && (task.KeptBy is not { } kept || kept.Service == agent.Service);

    private bool CanDo(RegisteredAgent agent, OpenTask task) => Fits(agent, task) && Locations.MayTake(task, agent);

    /// <summary>Whether a task would start on a node once the tasks that run there have ended.</summary>
    internal bool CouldRunOn(OpenTask task, string node) => TakesWork(node) && Resources.Covers(node, task)
        && agents().Offering(task.Request.Capability).Any(agent =>
            agent.ResourceNode == node && agent.Status == AgentStatus.Active && CanDo(agent, task) && !task.Info.DeclinedBy.Contains(agent.Id)
            && (agent.IsWorker || Locations.MayRunOn(task, node)));

    private int TasksSinceTrial(string capability) => _tasksSinceTrial.GetValueOrDefault(capability);

    private AgentPerformance PerformanceOf(OpenTask task)
    {
        var byAgent = CollectionsMarshal.GetValueRefOrAddDefault(_performances, task.Request.Capability, out _) ??= [];
        return CollectionsMarshal.GetValueRefOrAddDefault(byAgent, task.Attempt!.AgentId, out _) ??= new AgentPerformance();
    }

    /// <summary>Whether the agent is nearly full or fails often. An agent that fails more often gets fewer tasks.</summary>
    private bool IsInTrouble(AgentLoad agent) =>
        agent.Free <= 0.2 || (agent.Success < AgentPerformance.UsualSuccess && agent.Success < random.NextDouble() * AgentPerformance.UsualSuccess);

    internal bool CanTalk(string conversation) =>
        AttemptsOf(conversation) == 0
        && !_silentUntil.ContainsKey(conversation)
        && agents().FindPool(AgentId.PoolOf(conversation)) is { IsWorker: false };

    private bool HasRoom(RegisteredAgent agent, int running) =>
        agent.Status == AgentStatus.Active
        && running < agent.MaxConcurrency
        && !_silentUntil.ContainsKey(agent.Id)
        && (agent.IsWorker || HasRoom(agent.Node) || (Resting.Contains(agent.Node) && IsReachable(agent.Node)));

    // The agent that has begun a task may be waiting for it, with a large input of its own.
    private bool HasMemory(RegisteredAgent agent, OpenTask task) => agent.IsWorker || task.IsBegunByAgent
        || !_inputBytesByNode.TryGetValue(agent.Node, out var bytes) || bytes + task.LargeInputSize <= options.InputBytesLimit;

    internal bool HasRoom(string node) => AttemptsOn(node) < options.MaxAttemptsPerNode && TakesWork(node);

    internal bool MayStayOn(OpenTask task, string node) => Locations.MayRunOn(task, node) && !Resting.Contains(node);

    internal bool TakesWork(string node) => IsReachable(node) && !_leavingNodes.Contains(node) && !Resting.Contains(node);

    internal bool TakesWork(string node, OpenTask task) => TakesWork(node) && Locations.MayRunOn(task, node);

    internal int AttemptsOn(string node) => _attemptsByNode.GetValueOrDefault(node);

    private bool IsReachable(string node) => _members.Contains(node) && !_unreachable.Contains(node);

    private static void Add(Dictionary<string, int> counts, string name, int change)
    {
        if ((CollectionsMarshal.GetValueRefOrAddDefault(counts, name, out _) += change) == 0) counts.Remove(name);
    }
}
