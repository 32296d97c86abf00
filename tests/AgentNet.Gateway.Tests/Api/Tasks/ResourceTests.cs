using System.Net.Http.Json;

namespace AgentNet.Gateway.Tests.Tasks;

/// <summary>Tasks that need the only GPU of the node.</summary>
[Collection(nameof(GatewayNode))]
public sealed class ResourceTests(GatewayNode node)
{
    [Fact]
    [NotUnder(Profile.Tenant, "A tenant does not see how much of the resources all tasks use.")]
    public async Task A_task_waits_until_another_one_has_released_the_resource()
    {
        await node.PostAsync("/v1/tasks", new { id = "gpu-1", capability = "wait", needs = new[] { "gpu=1" } });
        await node.PostAsync("/v1/tasks", new { id = "gpu-2", capability = "draw" });

        (await node.GetAsync("/v1/tasks/gpu-2"))["waitsFor"]!.ToString().ShouldBe(
            "The task needs gpu=1, and running tasks use 1 of 1 gpu on the only node that has enough. It starts when one of them has ended, or when another node with gpu=1 joins.");
        var member = (await node.GetAsync("/v1/cluster"))["members"]![0]!;
        member["name"]!.ToString().ShouldBe("n1");
        member["resources"]!.ToJsonString().ShouldBe("""[{"name":"gpu","total":1,"used":1}]""");
        await node.PostAsync("/v1/tasks/gpu-1/cancel", new { });

        var ended = await node.GetAsync("/v1/tasks/gpu-2?wait=true");
        ended["result"]!.ToString().ShouldBe("done");
        ended["needs"]!.ToJsonString().ShouldBe("""["gpu=1"]""");
    }

    [Theory]
    [InlineData("gpu=2", null, "422 no-such-resource")]
    [InlineData("gpus=1", null, "422 no-such-resource")]
    [InlineData("gpu=half", null, "422 invalid-request")]
    [InlineData("gpu=1", "tester@al", "422 invalid-request")]
    public async Task What_no_node_can_provide_is_refused(string need, string? agent, string refusal) =>
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Post, "/v1/tasks") { Content = JsonContent.Create(new { capability = "wait", agent, needs = new[] { need } }) })).ShouldBe(refusal);
}
