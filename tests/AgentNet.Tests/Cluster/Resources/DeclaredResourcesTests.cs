using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.State;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Tests.Resources;

[Trait("Speed", "Slow")]
public sealed class DeclaredResourcesTests
{
    [Fact]
    public async Task Agents_live_on_nodes_that_have_what_they_need_and_tasks_wait_while_such_a_node_is_away()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent<Painter>());
        var (tasks, registry) = (network.Get<TaskClient>(), network.Get<AgentRegistry>());
        (await Should.ThrowAsync<AgentNetException>(() => tasks.SubmitAsync(new TaskRequest { Capability = "paint" })))
            .Message.ShouldBe("The task needs gpu=1, and no node declares any resources. Set AgentNet:Resources:gpu on those that have it.");

        await network.StartNodeAsync("", ("AgentNet:Resources:gpu", "1"));
        await Wait.UntilAsync(() => registry.View.GetPool("painter"), agents => agents.All(agent => registry.NodeNameOf(agent) == "n2"));
        (await tasks.RunAsync(new TaskRequest { Capability = "paint" })).State.ShouldBe(TaskState.Completed);

        using (Tenant.UseAll()) await Wait.UntilAsync(() => network.Get<SharedState>().FindAsync("node-resources"), found => found is not null);
        await network.Nodes[1].StopAsync();
        var waiting = await tasks.SubmitAsync(new TaskRequest { Capability = "paint" });
        await Wait.UntilAsync(
            () => tasks.GetAsync(waiting.Id),
            info => info.WaitsFor == "No running node has gpu=1. The task starts when one joins that has it in AgentNet:Resources.");
    }

    [Agent("painter")]
    private sealed class Painter
    {
        [Capability("paint", Needs = "gpu=1")]
        public string Paint() => "done";
    }
}
