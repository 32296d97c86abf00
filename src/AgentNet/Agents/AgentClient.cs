using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tasks;
using Akka.DependencyInjection;

namespace AgentNet.Agents;

/// <summary>Pauses, restarts, moves and scales agents, from any node. An agent is "greeter-1", or "greeter" for all of them.</summary>
#pragma warning disable CS9113 // The constructor is released, so it keeps the parameter "format".
public sealed class AgentClient(AgentRegistry registry, AgentRegions regions, AgentCatalog catalog, DescriptorStore descriptors, StoreFormat format, SharedState state)
#pragma warning restore CS9113
{
    // Sharding places agents one at a time, in no particular order. With more at once, some would time out while they wait for their turn.
    private const int BatchSize = 25;

    private static readonly TimeSpan TimeToMove = TimeSpan.FromSeconds(30);

    /// <summary>Gives an agent no new tasks until it is resumed, also after a restart. Its running tasks go on.</summary>
    public Task PauseAsync(string agent, string reason = "", CancellationToken cancellationToken = default) =>
        SetStatusAsync(agent, AgentStatus.Inactive, reason, cancellationToken);

    /// <param name="force">Also ends the running tasks of the agent. Within seconds other agents begin them again, at no cost in retries.</param>
    public Task PauseAsync(string agent, string reason, bool force, CancellationToken cancellationToken = default) =>
        SetStatusAsync(agent, AgentStatus.Inactive, reason, force, cancellationToken);

    public Task ResumeAsync(string agent, string reason = "", CancellationToken cancellationToken = default) =>
        SetStatusAsync(agent, AgentStatus.Active, reason, cancellationToken);

    /// <summary>Sets the status of an agent, and returns the agents that have changed.</summary>
    public async Task<IReadOnlyList<RegisteredAgent>> SetStatusAsync(
        string agent, AgentStatus status, string reason = "", CancellationToken cancellationToken = default)
    {
        var agents = Find(agent);
        foreach (var worker in agents.Where(one => one.IsWorker))
            await state.SetFieldAsync(SystemNames.WorkerStatusKey, worker.Id, status, durable: true, cancellationToken: cancellationToken);
        await ForEachAsync(agents, one => regions.CommandAsync<AgentStatusSet>(
            new SetAgentStatus { AgentId = one.Id, Status = status, Reason = Texts.Shorten(reason, Texts.MaxReasonLength) }, cancellationToken));
        return agents;
    }

    /// <param name="force">Also ends the running tasks of the agent. Within seconds other agents begin them again, at no cost in retries.</param>
    public async Task<IReadOnlyList<RegisteredAgent>> SetStatusAsync(
        string agent, AgentStatus status, string reason, bool force, CancellationToken cancellationToken = default)
    {
        if (!force) return await SetStatusAsync(agent, status, reason, cancellationToken);

        var agents = FindOnNodes(agent);
        await SetStatusAsync(agent, status, reason, cancellationToken);
        await StopAttemptsAsync(agents, cancellationToken);
        return agents;
    }

    /// <summary>Starts the actor of an agent again, from its journal. Returns when it answers.</summary>
    /// <param name="force">Also ends the running tasks of the agent, which begin again within seconds, at no cost in retries. Otherwise they go on.</param>
    public async Task<IReadOnlyList<RegisteredAgent>> RestartAsync(string agent, bool force = false, CancellationToken cancellationToken = default)
    {
        var agents = FindOnNodes(agent);
        if (force) await StopAttemptsAsync(agents, cancellationToken);
        await ForEachAsync(agents, async one =>
        {
            await regions.CommandAsync<AgentRestarting>(new RestartAgent { AgentId = one.Id }, cancellationToken);
            await regions.CommandAsync<AgentHealth>(new GetHealth { AgentId = one.Id }, cancellationToken);
        });
        return agents;
    }

    /// <summary>
    /// Moves an agent to another node of its program, and returns when it is there. Its running tasks end where they are. The agent stays on that
    /// node until the node stops or dies, and is then placed like any other.
    /// </summary>
    public async Task<IReadOnlyList<RegisteredAgent>> MoveAsync(string agent, string node, CancellationToken cancellationToken = default)
    {
        var (agents, target) = (FindOnNodes(agent), registry.FindNode(node));
        var (id, service) = (NodeId.Of(target.UniqueAddress), agents[0].Service);
        if (!target.HasRole(service))
            throw new AgentNetException("unknown-agent", $"{node} runs {NodeId.ServiceOf(target)}, which has no agent '{agents[0].Name}'. Choose a node of {service}; `agentnet cluster` lists them.");
        if (registry.IsBeingUpdated(service))
            throw new AgentNetException("update-unfinished", $"Nodes run different versions of {service}, which may have different agents. Update all of them first.");
        if (target.Status != MemberStatus.Up || !registry.IsReachable(id) || (await GetDrainedNodesAsync(cancellationToken)).Contains(id))
            throw new AgentNetException("node-unavailable", $"{node} takes no agents now: it is starting, drained, leaving or cannot be reached. `agentnet cluster` shows which nodes are up.");

        await ForEachAsync(agents, one => regions.CommandAsync<AgentStatusSet>(new PlaceAgent { AgentId = one.Id, Node = id }, cancellationToken));
        if (!await registry.WaitUntilAsync(() => FindElsewhere() is null, TimeToMove, cancellationToken) && FindElsewhere() is { } missing)
            throw new AgentNetException("no-answer", $"{missing.Id} has not arrived at {node} yet. It moves as soon as all nodes can be reached; see `agentnet cluster`.");
        return FindOnNodes(agent);

        // An entry without the new place is older than this move.
        RegisteredAgent? FindElsewhere() => agents.FirstOrDefault(one => registry.View.Find(one.Id) is not { } found || found.Node != id || found.Place != id);
    }

    /// <summary>Sets the number of agents of a pool in the whole cluster, also for later restarts. Surplus agents finish their running tasks.</summary>
    public async Task ScaleAsync(string pool, int size, CancellationToken cancellationToken = default)
    {
        CheckPool(pool);
        if (size < 1)
            throw new AgentNetException("invalid-request", $"A pool has at least one agent. To give it no work, pause it: agentnet agents pause {pool}");
        if (size > AgentDefinition.MaxPoolSize)
            throw new AgentNetException("invalid-request", $"A pool has at most {AgentDefinition.MaxPoolSize} agents, each of which can do many tasks at a time.");

        if (size > registry.View.SizeOf(pool)) await Resolve<AgentAdmission>().AdmitPoolAsync(pool, size, minSize: size, cancellationToken);
        if (await TryScaleAsync(pool, size, isForNodes: false, cancellationToken) is { } refusal) throw new AgentNetException(refusal);
    }

    /// <summary>Takes back the size that <see cref="ScaleAsync"/> has set. Returns the size that the pool then has.</summary>
    internal async Task<int> ResetSizeAsync(string pool, CancellationToken cancellationToken)
    {
        CheckPool(pool);
        var options = Resolve<AgentNetOptions>();
        var definition = catalog.Agents.FirstOrDefault(agent => agent.Name == pool)
            ?? throw new AgentNetException("invalid-request", $"Only the program that has {pool} knows its usual size. Send this to a node of that program.");
        if (options.RangeOf(pool) is { } range)
            throw new AgentNetException("invalid-request", $"AgentNet:Pools:{pool}:Instances is {range}. Remove that setting first.");

        var (present, usual) = (registry.View.SizeOf(pool), definition.Identity.Instances);
        if (usual > present) await Resolve<AgentAdmission>().AdmitPoolAsync(pool, usual, minSize: usual, cancellationToken);
        await SetStatusOfNewAsync(pool, usual, cancellationToken);
        await regions.CommandAsync<PoolScaled>(new ScalePool { AgentId = definition.FirstId, Size = 0 }, cancellationToken);
        return PoolScaler.FollowsNodes(definition, options) ? Math.Max(present, usual) : usual;
    }

    /// <summary>Gives a pool a size for which there is room. Returns the refusal of its first agent, or null.</summary>
    internal async Task<Problem?> TryScaleAsync(string pool, int size, bool isForNodes, CancellationToken cancellationToken)
    {
        await SetStatusOfNewAsync(pool, size, cancellationToken);
        return await regions.CommandAsync<IMessage>(new ScalePool { AgentId = $"{pool}-1", Size = size, IsForNodes = isForNodes }, cancellationToken) as Problem;
    }

    private void CheckPool(string pool)
    {
        NodeWait.Of(regions.System).ThrowIfWaiting();
        if (registry.View.FindPool(pool) is not { } known)
            throw new AgentNetException("unknown-agent", $"There is no pool '{pool}'. Name one without a number, as `agentnet agents` shows it.");
        if (known.IsWorker)
            throw new AgentNetException("invalid-request", $"{pool} has workers, which run outside of the nodes. Start or stop their programs instead.");
    }

    /// <summary>Returns the nodes that get no new tasks until they are started again.</summary>
    private async Task<IReadOnlyList<string>> GetDrainedNodesAsync(CancellationToken cancellationToken) =>
        (await ActorRegistry.For(regions.System).Get<Coordinator>().AskSingletonAsync<Statistics>(new GetStatistics(), cancellationToken)).DrainedNodes;

    // The constructor is released, and can take no further services.
    private T Resolve<T>() => DependencyResolver.For(regions.System).Resolver.GetService<T>();

    /// <summary>Pauses new agents if all others of the pool are paused. Otherwise resumes them, since they may have been paused before the pool was made smaller.</summary>
    private async Task SetStatusOfNewAsync(string pool, int size, CancellationToken cancellationToken)
    {
        var agents = registry.View.GetPool(pool).ToList();
        var status = agents.Select(agent => agent.Status).Distinct().ToList() is [AgentStatus.Inactive or AgentStatus.Maintenance] ? agents[0].Status : AgentStatus.Active;
        IEnumerable<string> added = [.. Enumerable.Range(1, size).Skip(registry.View.SizeOf(pool)).Select(number => $"{pool}-{number}")];

        // An agent without a journal is active anyway. The request need not wait until it has started.
        if (status == AgentStatus.Active) added = await new AgentJournal(Resolve<Database>()).FindWithEntriesAsync(added, cancellationToken);
        await ForEachAsync(added, id => regions.CommandAsync<AgentStatusSet>(
            new SetAgentStatus { AgentId = id, Status = status, Reason = "like the rest of its pool" }, cancellationToken));
    }

    private static async Task ForEachAsync<T>(IEnumerable<T> agents, Func<T, Task> command)
    {
        foreach (var some in agents.Chunk(BatchSize)) await Task.WhenAll(some.Select(command));
    }

    /// <summary>Returns the last health checks of an agent, the oldest first; none if its class has no health check.</summary>
    public async Task<IReadOnlyList<HealthChecked>> GetHealthAsync(string agent, CancellationToken cancellationToken = default) =>
        (await regions.CommandAsync<AgentHealth>(new GetHealth { AgentId = Find(agent)[0].Id }, cancellationToken)).Checks;

    public IReadOnlyList<RegisteredAgent> Find(string agent)
    {
        NodeWait.Of(regions.System).ThrowIfWaiting();
        if (AgentId.IsConversation(agent))
            throw new AgentNetException("unknown-agent", $"'{agent}' is a thread, which sleeps when idle and wakes up on any node. Name its agent instead: {AgentId.PoolOf(agent)}");

        var agents = registry.View.Agents.Where(one => one.Id == agent || one.Name == agent).ToList();
        return agents.Count > 0 ? agents : throw new AgentNetException("unknown-agent", $"There is no agent '{agent}'{NearestName.Suggest(agent, [.. registry.View.Agents.Select(one => one.Name).Distinct()])}");
    }

    /// <summary>Finds agents for a request that makes no sense for workers.</summary>
    private IReadOnlyList<RegisteredAgent> FindOnNodes(string agent)
    {
        var agents = Find(agent);
        if (agents[0] is { IsWorker: true, Host: not "" })
            throw new AgentNetException("invalid-request", $"{agents[0].Id} is a hosted worker. Restart or pause it with `agentnet workers`.");
        if (agents[0].IsWorker)
            throw new AgentNetException("invalid-request", $"{agents[0].Id} is a worker, which runs outside of the nodes. Stop or start its program; its tasks go to other agents after 20 s.");

        return agents;
    }

    private Task StopAttemptsAsync(IReadOnlyList<RegisteredAgent> agents, CancellationToken cancellationToken) =>
        regions.StopAttemptsAsync(agents[0].Service, agents.Select(agent => agent.Id), cancellationToken);

    /// <summary>Finds the description of an agent by its name or one of its capabilities; null when there is none. Agents of this program are found before they have started.</summary>
    public ValueTask<AgentDescriptor?> DescribeAsync(string name, CancellationToken cancellationToken = default) =>
        new AgentLookup(registry, catalog, descriptors).FindAsync(name, cancellationToken);

    /// <summary>Waits until an agent offers a capability. Returns false if none does so in time.</summary>
    internal Task<bool> WaitForCapabilityAsync(string capability, TimeSpan timeout, CancellationToken cancellationToken) =>
        registry.WaitUntilAsync(() => registry.View.Offering(capability).Any(), timeout, cancellationToken);
}
