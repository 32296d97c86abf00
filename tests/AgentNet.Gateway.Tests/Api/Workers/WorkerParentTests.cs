using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>Workers whose tasks wait for sub-tasks. Each test is the worker of a parent and of its sub-task.</summary>
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class WorkerParentTests(WorkerParentTests.Node node) : IClassFixture<WorkerParentTests.Node>
{
    [Fact]
    public async Task A_task_can_sleep_while_its_sub_task_does()
    {
        const string Call = """{"call":{"capability":"pay"},"wait":true}""";
        var order = await BeginAsync("order", calls: "pay");
        (await SendAsync(order, """{"call":{"capability":"pay"}}"""))["canSleep"].ShouldBeNull();
        var payment = await FetchAsync("pay");
        await SendAsync(payment, """{"signal":"paid/17"}""");
        await ReportAsync(payment, "sleep", """{"operations":[1]}""");

        await Wait.UntilAsync(() => SendAsync(order, Call), answer => answer["canSleep"] is not null);
        await ReportAsync(order, "sleep", """{"operations":[1]}""");
        (await node.SendAsync("/v1/tasks/order"))["awaitsSubTask"].ShouldNotBeNull();
        await node.SendAsync("/v1/signals/paid/17", "1");
        await ReportAsync(await FetchAsync("pay"), "complete", "80");

        $"{(await SendAsync(await FetchAsync("order"), Call))["result"]}".ShouldBe("80");
    }

    [Fact]
    public async Task A_call_stays_open_until_its_worker_has_room_again()
    {
        const string Call = """{"call":{"capability":"wrap"}}""";
        var first = await BeginAsync("deliver", calls: "wrap");
        await SendAsync(first, Call);
        await node.SendAsync("/v1/tasks", new { id = "second", capability = "deliver" });
        var second = await FetchAsync("deliver");
        await ReportAsync(await FetchAsync("wrap"), "complete", "1");

        $"{(await SendAsync(first, Call))["state"]}".ShouldBe("open");
        await ReportAsync(second, "complete", "2");

        $"{(await SendAsync(first, Call))["state"]}".ShouldBe("completed");
    }

    private async Task<JsonNode> BeginAsync(string name, string calls)
    {
        foreach (var worker in (string[])[name, calls])
            await node.SendAsync("/v1/agents", new { id = $"{worker}-1", maxConcurrency = 1, capabilities = new[] { new { name = worker } } });
        await node.SendAsync("/v1/tasks", new { id = name, capability = name });
        return await FetchAsync(name);
    }

    private Task<JsonNode> FetchAsync(string name) =>
        Wait.UntilAsync(() => node.SendAsync($"/v1/work?agent={name}-1&wait=1"), work => work["token"] is not null);

    private Task<JsonNode> SendAsync(JsonNode work, string operation) => node.SendAsync($"/v1/work/{work["token"]}/operations", operation);

    private async Task ReportAsync(JsonNode work, string verb, string body) =>
        (await node.SendAsync($"/v1/work/{work["token"]}/{verb}", body))["detail"].ShouldBeNull();

    public sealed class Node : WorkerNode
    {
        protected override (string Key, string Value)[] MoreSettings => [("AgentNet:Defaults", TestDefaults.Newest)];
    }
}
