namespace AgentNet.Gateway.Tests.Workflows;

[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class WorkflowTests(GatewayNode node)
{
    [Fact]
    public async Task A_definition_is_run_and_its_result_read()
    {
        var submitted = await node.PostAsync("/v1/workflows", new
        {
            definition = "{ name: welcome, inputs: { who: text }, stages: [{ id: greeting, capability: greet, input: { name: '${inputs.who}' } }] }",
            inputs = new { who = "Ada" },
            labels = new { team = "blue" },
        });

        var run = await node.GetAsync($"/v1/workflows/{submitted["id"]}?wait=true");
        run["state"]!.ToString().ShouldBe("completed");
        run["stages"]![0]!["completed"]!.GetValue<int>().ShouldBe(1);
        (await node.GetAsync($"{run["resultPath"]}")).ToString().ShouldBe("Hello, Ada!");

        var labelled = await node.GetAsync("/v1/workflows?label=team:blue");
        labelled["runs"]!.AsArray().ShouldHaveSingleItem()!["id"]!.ToString().ShouldBe($"{submitted["id"]}");
    }

    [Fact]
    public async Task Cancelling_a_run_cancels_what_it_started()
    {
        var submitted = await node.PostAsync("/v1/workflows", new { definition = "{ name: endless, stages: [{ id: wait, capability: wait }] }" });
        await Wait.UntilAsync(() => node.GetAsync($"/v1/tasks?run={submitted["id"]}&state=in-progress"), found => found["tasks"]!.AsArray().Count > 0);

        // The reason is optional, and so is the body.
        var answer = await node.Http.PostAsync($"/v1/workflows/{submitted["id"]}/cancel", null);
        (await answer.Content.ReadAsStringAsync()).ShouldContain("\"cancelled\":2");
    }

    [Theory]
    [InlineData("unknown-workflow", "{ \"workflow\": \"no-such-workflow\" }")]
    [InlineData("invalid-input", "{ \"workflow\": \"corpus-report\" }")]
    [InlineData("invalid-workflow", "{ \"definition\": \"name: [unfinished\" }")]
    [InlineData("invalid-request", "{ }")]
    [InlineData("invalid-json", "{ \"definition\": \"{ name: only, stages: [{ id: wait, capability: wait }] }\", \"only\": [null] }")]
    public async Task A_run_that_cannot_be_is_refused_at_once(string code, string body)
    {
        var refused = await node.PostAsync("/v1/workflows", System.Text.Json.Nodes.JsonNode.Parse(body)!);
        refused["code"]!.ToString().ShouldBe(code);
    }
}
