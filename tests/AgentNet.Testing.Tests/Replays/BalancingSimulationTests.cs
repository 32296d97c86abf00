using AgentNet.AI.Evaluation.Replays;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Testing.Tests.Replays;

public sealed class BalancingSimulationTests
{
    [Fact]
    public void A_slow_agent_stays_slow_so_a_strategy_that_avoids_it_is_faster()
    {
        var recorded = Enumerable.Range(0, 200)
            .Select(index => new TaskRun(index * 200, index * 200, (index * 200) + (index % 2 == 0 ? 100 : 2000), index % 2 == 0 ? "fast" : "slow")).ToList();

        var (inTurn, leastLoaded) = (Simulate(recorded, "round-robin", 100, "fast", "slow"), Simulate(recorded, "least-loaded", 100, "fast", "slow"));

        inTurn.ShouldBe(BalancingTimes.Of("round-robin", recorded));
        leastLoaded.MeanMs.ShouldBeLessThan(inTurn.MeanMs / 3);
    }

    [Fact]
    public void Tasks_wait_while_all_agents_are_full()
    {
        var recorded = Enumerable.Range(0, 3).Select(index => new TaskRun(0, 0, 1000, $"gone-{index}")).ToList();

        Simulate(recorded, "least-loaded", 1, "only").ShouldBe(new BalancingTimes("least-loaded", true, 1000, 2000, 2000, 3000, 1));
        Should.Throw<AgentNetException>(() => Simulate(recorded, "least-loaded", 1)).Code.ShouldBe("not-replayable");
    }

    private static BalancingTimes Simulate(List<TaskRun> recorded, string strategy, int concurrency, params string[] ids)
    {
        var agents = ids
            .Select(id => new RegisteredAgent { Id = id, Node = "n1", Status = AgentStatus.Active, MaxConcurrency = concurrency, Capabilities = { "work" } });
        var simulation = new BalancingSimulation("work", [.. agents], new TaskOptions());
        return BalancingTimes.Of(strategy, simulation.Run(recorded, new StrategyChoice(new BalancingOptions(), []), strategy, new Random(1)));
    }
}
