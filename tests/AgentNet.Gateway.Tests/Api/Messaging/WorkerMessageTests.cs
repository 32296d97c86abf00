using System.Net.Http.Json;

namespace AgentNet.Gateway.Tests.Messaging;

public sealed class WorkerMessageTests(GatewayNode node) : IClassFixture<GatewayNode>
{
    [Fact]
    public async Task A_worker_gets_durable_messages_for_its_capabilities()
    {
        await RegisterAsync("printer-1", "print");
        foreach (var page in (string[])["first", "second"])
            await node.PostAsync("/v1/messages", new { durable = true, agent = "printer", type = "print", content = page, priority = page.Length });

        (await WorkAsync("printer-1", "done")).ShouldBe("first");
        (await WorkAsync("printer-1", "done")).ShouldBe("second");
        $"{(await node.PostAsync("/v1/messages", new { durable = true, agent = "printer", type = "sing" }))["code"]}".ShouldBe("unknown-message");
    }

    [Fact]
    public async Task A_worker_bids_and_gets_the_work()
    {
        await RegisterAsync("truck-1", "haul", CallForBids.MessageType);
        await node.PostAsync("/v1/groups", new { id = "trucks" });
        await node.PostAsync("/v1/groups/trucks/join/truck-1", new { });
        await node.PostAsync("/v1/groups/trucks/calls", new { id = "load", capability = "haul", input = "sand" });

        (await WorkAsync("truck-1", new { price = 12.5 })).ShouldContain("sand");
        (await WorkAsync("truck-1", "done")).ShouldBe("sand");
        await Wait.UntilAsync(() => node.GetAsync("/v1/groups/trucks"), group => $"{group["calls"]![0]!["state"]}" == "completed");
    }

    private Task RegisterAsync(string id, params string[] capabilities) =>
        node.PostAsync("/v1/agents", new { id, capabilities = capabilities.Select(name => new { name }) });

    /// <summary>Completes the next task of a worker, and returns its input.</summary>
    private async Task<string> WorkAsync(string worker, object result)
    {
        var work = await node.GetAsync($"/v1/work?agent={worker}&wait=30");
        (await node.Http.PostAsJsonAsync($"/v1/work/{work["token"]}/complete", result)).EnsureSuccessStatusCode();
        return $"{work["input"]}";
    }
}
