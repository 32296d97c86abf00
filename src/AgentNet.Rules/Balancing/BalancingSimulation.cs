using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.Balancing;

/// <summary>Lets the coordinator's own balancer assign recorded arrivals again, in simulated time.</summary>
/// <param name="agents">Active agents that offer the capability.</param>
internal sealed class BalancingSimulation(string capability, IReadOnlyList<RegisteredAgent> agents, TaskOptions options) : IKnownAgents
{
    public RegisteredAgent? Find(string id) => agents.FirstOrDefault(agent => agent.Id == id);

    public RegisteredAgent? FindPool(string name) => agents.FirstOrDefault(agent => agent.Name == name);

    public IEnumerable<RegisteredAgent> Offering(string capability) => agents;

    /// <summary>An agent that took twice the usual time in the record takes twice as long for every task. One without a record takes the usual time.</summary>
    public List<TaskRun> Run(IReadOnlyList<TaskRun> recorded, StrategyChoice strategies, string strategy, Random random)
    {
        var usual = recorded.Average(run => run.Duration);
        var means = recorded.GroupBy(run => run.AgentId).ToDictionary(runs => runs.Key, runs => runs.Average(run => run.Duration));
        var balancer = new AgentBalancer(() => this, options, strategies, random);
        var nodes = agents.Select(agent => agent.Node).ToHashSet();
        var waiting = new Queue<TaskRun>(recorded.OrderBy(run => run.ArrivedAt));
        var running = new PriorityQueue<OpenTask, long>();
        var (simulated, now) = (new List<TaskRun>(), 0L);
        while (waiting.TryPeek(out var next))
        {
            now = Math.Max(now, next.ArrivedAt);
            while (running.TryPeek(out var ended, out var end) && end <= now)
            {
                balancer.CountResult(ended, isCompleted: true, end);
                balancer.Release(running.Dequeue().Attempt!);
            }

            balancer.SeeNodes(nodes, [], now);
            var task = new OpenTask(new TaskInfo { Request = new TaskRequest { Capability = capability, Strategy = strategy } });
            if (balancer.Choose(task) is not { } chosen)
            {
                if (!running.TryPeek(out _, out now))
                    throw new AgentNetException("not-replayable", $"No agent for '{capability}' can take a task. Start or resume one.");
                continue;
            }

            task.Attempt = new Attempt { AgentId = chosen.AgentId, Node = chosen.Node, AssignedAt = now, Choice = chosen.Choice };
            balancer.Occupy(task.Attempt);
            balancer.CountChoice(task, now);
            var duration = (long)Math.Round(next.Duration / means[next.AgentId] * means.GetValueOrDefault(chosen.AgentId, usual));
            running.Enqueue(task, now + duration);
            simulated.Add(new TaskRun(waiting.Dequeue().ArrivedAt, now, now + duration, chosen.AgentId));
        }

        return simulated;
    }
}
