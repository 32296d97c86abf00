using AgentNet.Common.Tenants;
using AgentNet.HostedWorkers;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.State;
using AgentNet.Storage;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>
/// Restarts, pauses and resumes hosted workers. Commands go through durable shared state, so they also reach a node that is away or starts later.
/// </summary>
internal sealed class WorkerCommands(SharedState state, HostedWorkerClient workers, AgentRegistry registry, IRequiredActor<WorkerManager> manager)
{
    private const string StateKey = SystemNames.HostedWorkerCommandsKey;
    private const int MaxPolls = 50;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>Returns when the nodes that answer have the command. Their programs may still be finishing tasks.</summary>
    /// <param name="verb">One of those in <see cref="WorkerCommand"/>.</param>
    public async Task SendAsync(string worker, string verb, bool force = false, CancellationToken cancellationToken = default)
    {
        var (hosts, _) = await workers.FindAsync(cancellationToken);
        Check(worker, verb, hosts);

        var command = new WorkerCommand(Guid.NewGuid().ToString("n"), verb, force);
        if (verb == WorkerCommand.Resume) await ResumeAgentsAsync(worker, cancellationToken);
        await state.SetFieldAsync(StateKey, worker, command, durable: true, cancellationToken: cancellationToken);
        for (var polls = 0; polls < MaxPolls; polls++)
        {
            (hosts, _) = await workers.FindAsync(cancellationToken);
            if (hosts.SelectMany(host => host.Workers).All(one => one.Name != worker || one.Command == command.Id)) return;
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    /// <summary>Reports the last command of each worker now and after each change, until it is cancelled.</summary>
    public async Task WatchAsync(Action<IReadOnlyDictionary<string, WorkerCommand>> report, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await foreach (var entry in state.WatchAsync(StateKey, cancellationToken))
                    report((entry?.Names ?? []).ToDictionary(worker => worker, worker => Read(entry!, worker)));
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested)
            {
                // This node has not joined its cluster yet.
                await Task.Delay(RetryDelay, cancellationToken);
            }
        }
    }

    internal static void Check(string worker, string verb, IReadOnlyList<HostReport> hosts)
    {
        var all = hosts.SelectMany(host => host.Workers, (host, one) => (host.NodeName, Worker: one)).ToList();
        var places = all.FindAll(one => one.Worker.Name == worker);
        if (places.Count == 0) throw HostedWorkerClient.Unknown(worker, [.. all.Select(one => one.Worker.Name).Distinct()]);
        if (places.Find(one => !one.Worker.HasCommand).NodeName is { } outdated)
            throw new AgentNetException("update-unfinished", $"{outdated} runs an earlier release, which cannot {verb} {worker}. Update all nodes first.");
        if (verb == WorkerCommand.Restart && places.Exists(one => one.Worker.Paused))
            throw new AgentNetException("worker-paused", $"{worker} is paused. Start its programs with: agentnet workers resume {worker}");
    }

    private static WorkerCommand Read(StateEntry entry, string worker)
    {
        try
        {
            return entry.Get<WorkerCommand>(worker) is { Id: not null } command ? command : WorkerCommand.None;
        }
        catch (JsonException)
        {
            // Earlier releases let clients write this key. Their values must not keep all programs from starting.
            return WorkerCommand.None;
        }
    }

    /// <summary>A node that has restarted during the pause no longer knows the agents of its programs.</summary>
    private async Task ResumeAgentsAsync(string worker, CancellationToken cancellationToken)
    {
        var paused = registry.View.Agents
            .Where(agent => agent is { IsWorker: true, Status: AgentStatus.Inactive or AgentStatus.Maintenance } && agent.Client == worker);
        foreach (var agent in paused.ToList())
        {
            await state.DeleteFieldAsync(SystemNames.WorkerStatusKey, agent.Id, cancellationToken: cancellationToken);

            // After a long pause, the agent would be removed before the next program has registered, and tasks would be rejected meanwhile.
            manager.ActorRef.Tell(new WorkerSeen { AgentId = agent.Id });
            var resume = new SetAgentStatus { AgentId = agent.Id, Status = AgentStatus.Disconnected };
            await manager.ActorRef.AskSingletonAsync<AgentStatusSet>(resume, cancellationToken);
        }
    }
}
