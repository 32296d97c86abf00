using System.Text.Json.Nodes;
using AgentNet.Gateway.Outbound.Uplink;
using AgentNet.Gateway.Tests.Tenants;
using AgentNet.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Uplink;

/// <summary>A second network, which the first one cannot reach, does tasks for it.</summary>
[Collection(nameof(GatewayNode))]
[NotUnder(Profile.Tenant, "The uplink renames tenants, which TenantCrossingTests checks.")]
public sealed class UplinkTests(GatewayNode node) : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly TaskCompletionSource _isCancelled = new();
    private WebApplication _factory = null!;
    private HttpClient _http = null!;
    private string _id = "";
    private string _agent = "";

    public async Task InitializeAsync()
    {
        _factory = await GatewayNode.StartAsync(
            _folder.Path,
            net => net.AddAgent("press", "press", PressAsync, "Presses a part.").AddAgent("hold", "hold", HoldAsync).AddAgent("spill", "spill", (int litres) => litres),
            ("AgentNet:Uplink:Url", node.Url), ("AgentNet:Uplink:Offer:0", "press"), ("AgentNet:Uplink:Offer:1", "hold"), ("AgentNet:Uplink:Offer:2", "pres"), ("AgentNet:Uplink:Name", "factory"));
        _http = new HttpClient { BaseAddress = new Uri(_factory.Urls.First()) };
        _id = NetworkPath.IdOf(_factory.Services.GetRequiredService<CoordinatorJournal>());
        _agent = $"factory-{_id[..8]}";
        await Wait.UntilAsync(
            () => node.GetAsync("/v1/agents?capability=press"), found => found["agents"]!.AsArray().Any(agent => $"{agent!["id"]}" == _agent));
    }

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _factory.StopAsync();
        await _factory.DisposeAsync();
        (await node.Http.DeleteAsync($"/v1/agents/{_agent}")).EnsureSuccessStatusCode();
        _folder.Dispose();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task It_offers_what_it_can_and_does_it_until_it_is_cancelled()
    {
        var agent = await node.GetAsync($"/v1/agents/{_agent}");
        agent["name"]!.ToString().ShouldBe("factory");
        agent["capabilities"]![0]!["description"]!.ToString().ShouldBe("Presses a part.");
        (await node.PostAsync("/v1/tasks", new { capability = "press", input = "a door" }))["code"]!.ToString().ShouldBe("schema-violation");

        var task = await node.PostAsync("/v1/tasks?wait=true", new { capability = "press", input = 3, labels = new { order = "17" }, maxRetries = 0 });
        task["result"]!.ToString().ShouldBe("3 for order=17");
        task["progress"]!["message"]!.ToString().ShouldBe("half");

        var failed = await node.PostAsync("/v1/tasks?wait=true", new { capability = "press", input = -1, maxRetries = 0 });
        failed["problem"]!["code"]!.ToString().ShouldBe("too-thin");

        var connections = JsonNode.Parse(await _http.GetStringAsync("/v1/connections"))!;
        connections[0]!["status"]!.ToString().ShouldBe("active");
        connections[0]!["problem"]!.ToString().ShouldBe("No agent here offers 'pres', which is in AgentNet:Uplink:Offer; did you mean 'press'?");

        // A task that is cancelled there is cancelled here.
        var id = (await node.PostAsync("/v1/tasks", new { capability = "hold", input = 1 }))["id"];
        await Wait.UntilAsync(() => node.GetAsync($"/v1/tasks/{id}"), info => info["progress"] is not null);

        await node.PostAsync($"/v1/tasks/{id}/cancel", new { });

        await _isCancelled.Task.WaitAsync(TimeSpan.FromSeconds(30));
        await Wait.UntilAsync(async () => JsonNode.Parse(await _http.GetStringAsync("/v1/tasks?state=cancelled"))!["tasks"]!.AsArray().Count == 2);
    }

    [Fact]
    public async Task It_refuses_what_it_must_not_do()
    {
        // The task has been here before.
        (await FailureOfAsync(new { capability = "press", input = 3, labels = new { networks = _id } })).ShouldBe("dependency-cycle");

        // A task that is cancelled here goes back to the other network.
        var task = (await node.PostAsync("/v1/tasks", new { id = "held", capability = "hold", input = 1 }))["id"];
        await Wait.UntilAsync(() => node.GetAsync($"/v1/tasks/{task}"), info => info["progress"] is not null);
        var mine = JsonNode.Parse(await _http.GetStringAsync("/v1/tasks?capability=hold"))!["tasks"]![0]!["parentId"];
        (await _http.PostAsync($"/v1/tasks/{mine}/cancel", null)).EnsureSuccessStatusCode();
        (await node.GetAsync($"/v1/tasks/{task}?wait=30"))["problem"]!["code"]!.ToString().ShouldBe("declined");

        // The other network lists a capability that this one has not offered.
        await node.PostAsync("/v1/agents", new { id = _agent, capabilities = new[] { new { name = "press" }, new { name = "spill" } } });
        (await FailureOfAsync(new { capability = "spill", input = 3 })).ShouldBe("not-allowed");

        async Task<string> FailureOfAsync(object submitted) => (await node.PostAsync("/v1/tasks?wait=30", submitted))["problem"]!["code"]!.ToString();
    }

    private static string PressAsync(int parts, TaskContext task)
    {
        task.Progress(0.5, "half");
        return parts > 0 ? $"{parts} for {task.Labels[0]}" : throw new PermanentTaskException("too-thin", "Nothing is left of it.");
    }

    private async Task<int> HoldAsync(int parts, TaskContext task)
    {
        task.Progress(0.5);
        try
        {
            await Task.Delay(Timeout.Infinite, task.CancellationToken);
        }
        finally
        {
            _isCancelled.TrySetResult();
        }

        return parts;
    }
}
