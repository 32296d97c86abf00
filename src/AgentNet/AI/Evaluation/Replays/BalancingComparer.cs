using AgentNet.AI.Inspection;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;

namespace AgentNet.AI.Evaluation.Replays;

/// <summary>Compares a balancing strategy with the present one, over the completed tasks of a capability and the agents that it has now.</summary>
internal sealed class BalancingComparer(TaskClient tasks, AgentRegistry registry, AgentNetOptions options, IServiceProvider services, TimeProvider clock)
{
    public const int MaxTasks = 10_000;

    public async Task<BalancingComparison> CompareAsync(string capability, string strategy, TimeSpan since, int limit, CancellationToken cancellationToken)
    {
        var known = CreateStrategies(Random.Shared);
        var other = known.Find(strategy)?.Name ?? throw new AgentNetException("invalid-request", $"There is no strategy '{strategy}'. Known are {known.Names}.");
        var offering = registry.View.Offering(capability).ToList();
        if (offering.Count == 0) throw ReplayClient.Unknown(capability, registry.View);

        var completed = await tasks.FindAsync(ReplayClient.CompletedTasks(capability, since, limit, clock), cancellationToken);
        var recorded = completed.Reverse().Where(IsBalanced).Select(ToRun).ToList();
        if (recorded.Count == 0)
            throw new AgentNetException("not-replayable", $"No completed task for '{capability}' was balanced in that time. Choose a longer one with --since.");

        var active = offering.FindAll(agent => registry.StatusOf(agent) == AgentStatus.Active);
        var simulation = new BalancingSimulation(capability, active, options.Tasks);
        var leftOut = completed.Count - recorded.Count;
        var present = Simulate(known.For(capability).Name);
        return new BalancingComparison(capability, recorded.Count, leftOut, BalancingTimes.Of(null, recorded), present, Simulate(other));

        // The same request gives the same result.
        BalancingTimes Simulate(string name)
        {
            var random = new Random(1);
            return BalancingTimes.Of(name, simulation.Run(recorded, CreateStrategies(random), name, random));
        }
    }

    private static bool IsBalanced(TaskInfo task) => task is { Attempts.Count: > 0, Request: { Agent: "", Tags.Count: 0, VersionRange: "", Strategy: "" } };

    /// <summary>A task that has waited for something else than an agent arrives with its last attempt.</summary>
    private static TaskRun ToRun(TaskInfo task)
    {
        var attempt = task.Attempts[^1];
        var arrivedAt = task is { AttemptCount: 1, Request: { Dependencies.Count: 0, StartAt: 0 } } ? task.SubmittedAt : attempt.AssignedAt;
        return new TaskRun(arrivedAt, attempt.AssignedAt, task.EndedAt, attempt.AgentId);
    }

    /// <summary>The program's own strategies may have state, so the simulation does not use the instances of the coordinator.</summary>
    private StrategyChoice CreateStrategies(Random random) => new(
        options.Balancing,
        services.GetServices<IBalancingStrategy>().Select(own => (IBalancingStrategy)ActivatorUtilities.CreateInstance(services, own.GetType())),
        random);
}
