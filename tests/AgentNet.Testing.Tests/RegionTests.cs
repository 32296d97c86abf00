using AgentNet.Agents;

namespace AgentNet.Testing.Tests;

public sealed class RegionTests
{
    [Theory]
    [InlineData("clerk")]
    [InlineData("clerk@alice")]
    public async Task A_test_network_runs_the_tasks_of_its_region(string agent)
    {
        await using var network = await TestNetwork.StartAsync(
            net => net.AddAgent("clerk", "locate", (string name, TaskContext task) => $"{name} in {task.Region}"),
            new TestNetworkOptions { Settings = { ["AgentNet:Region"] = "eu" } });

        var task = await network.SubmitAsync<string>("locate", "Ada", request => (request.Agent, request.Region) = (agent, "eu"));

        (await task.ResultAsync()).ShouldBe("Ada in eu");
    }
}
