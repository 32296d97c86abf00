using System.Collections.Immutable;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Routing;
using AgentNet.Tasks;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;

namespace AgentNet.Tests.Agents;

public sealed class AgentClientTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task An_agent_moves_to_another_node_and_stays_there_while_its_task_goes_on()
    {
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var hasWaited = new TaskCompletionSource();
        await using var network = await LocalCluster.StartAsync(nodes: 2, net => net.AddAgent("host", "wait", (string _) =>
        {
            hasBegun.TrySetResult();
            return hasWaited.Task;
        }));
        var (agents, registry, tasks) = (network.Get<AgentClient>(), network.Get<AgentRegistry>(), network.Get<TaskClient>());
        await agents.MoveAsync("host-1", "n1");
        var task = await tasks.SubmitAsync(new TaskRequest { Capability = "wait", Agent = "host-1", Input = Payload.FromObject("") });
        await Wait.UntilAsync(async () => hasBegun.Task.IsCompleted && (await tasks.GetAsync(task.Id)).State == TaskState.InProgress);

        // Sharding may have been moving the agent already.
        var home = (await tasks.GetAsync(task.Id)).Attempts.Single();

        var moved = (await agents.MoveAsync("host-1", "n2")).Single();
        registry.NodeNameOf(moved).ShouldBe("n2");

        hasWaited.SetResult();
        (await tasks.WaitAsync(task.Id)).State.ShouldBe(TaskState.Completed);
        (await tasks.GetAsync(task.Id)).Attempts.Single().Node.ShouldBe(home.Node);

        // Without the operator, sharding would spread the pool over both nodes again.
        var pool = await agents.MoveAsync("host", "n2");
        pool.Select(agent => registry.NodeNameOf(agent)).ShouldBe(["n2", "n2", "n2", "n2"]);
        (await FindMovesAsync(network, [.. pool.Select(agent => agent.Id)])).ShouldBeEmpty();
        (await FindMovesAsync(network, ["guest-1", "guest-2", "guest-3", "guest-4"])).Count.ShouldBe(2);

        registry.Publish(new RegisteredAgent { Id = "baker-1", Name = "baker", Service = "bakery" });
        await Wait.UntilAsync(() => registry.View.Find("baker-1"), agent => agent is not null);
        (await RefusalOfAsync("baker-1", "n1")).ShouldBe("unknown-agent");
        (await RefusalOfAsync("host-1", "n3")).ShouldBe("unknown-member");
        await network.Get<IRequiredActor<Attempts>>().ActorRef.Ask<AttemptsFinished>(new FinishAttempts());
        await Wait.UntilAsync(() => RefusalOfAsync("host-1", "n1"), value => value == "node-unavailable");

        async Task<string> RefusalOfAsync(string agent, string node) => (await Should.ThrowAsync<AgentNetException>(agents.MoveAsync(agent, node))).Code;
    }

    [Fact]
    public async Task The_registry_has_a_change_that_is_undone_before_its_node_has_seen_it()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent("host", "echo", (string text) => text));
        var (agents, registry) = (network.Get<AgentClient>(), network.Get<AgentRegistry>());
        await Wait.UntilAsync(() => registry.View.Find("host-1"), agent => agent is not null);

        for (var round = 0; round < 5; round++)
        {
            await agents.PauseAsync("host-1");
            await agents.ResumeAsync("host-1");

            await registry.RefreshAsync(CancellationToken.None);
            registry.View.Find("host-1")!.Status.ShouldBe(AgentStatus.Active);
        }
    }

    /// <summary>Returns the agents that sharding would move away if all of these were on the second node.</summary>
    private static async Task<IImmutableSet<string>> FindMovesAsync(LocalCluster network, ImmutableList<string> agents)
    {
        var system = network.Get<ActorSystem>(1);
        var (own, region) = (network.Get<IRequiredActor<AgentRegions.Pool>>(1).ActorRef, network.Get<IRequiredActor<AgentRegions.Pool>>().ActorRef);
        var other = await system.ActorSelection(region.Path.ToStringWithAddress(((ExtendedActorSystem)network.Get<ActorSystem>()).Provider.DefaultAddress)).ResolveOne(TimeSpan.FromSeconds(10));
        var even = (IActorSystemDependentAllocationStrategy)ClusterSharding.Get(system).DefaultShardAllocationStrategy(ClusterShardingSettings.Create(system));
        var strategy = new PoolAllocationStrategy(network.Get<AgentRegistry>(), network.Get<AgentCatalog>(), even, new(PrefersLastDeployed: false));
        strategy.Start(system);
        return await strategy.Rebalance(
            ImmutableDictionary.CreateRange<IActorRef, IImmutableList<string>>([new(own, agents), new(other, ImmutableList<string>.Empty)]), ImmutableHashSet<string>.Empty);
    }
}
