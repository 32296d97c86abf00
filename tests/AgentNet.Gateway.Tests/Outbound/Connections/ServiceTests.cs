using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Outbound.Connections;
using AgentNet.Tenants;
using AgentNet.Workers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Connections;

[Collection(nameof(GatewayNode))]
public sealed class ServiceTests(GatewayNode node)
{
    [Fact]
    public async Task A_service_that_speaks_nothing_but_HTTP_is_an_agent()
    {
        var (isWell, calls) = (false, 0);
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var service = builder.Build();
        service.MapGet("/api/health", () => isWell ? Results.Ok() : Results.StatusCode(StatusCodes.Status503ServiceUnavailable));
        service.MapPost("/api/v2/forecast", (JsonNode city) => new { city, sky = "clear" });
        service.MapPost("/api/refuse", () => Results.Text("There is no such city.", statusCode: StatusCodes.Status404NotFound));
        service.MapPost("/api/decline", () => Results.StatusCode(StatusCodes.Status421MisdirectedRequest));
        service.MapPost("/api/stumble", () => Interlocked.Increment(ref calls) == 1 ? Results.StatusCode(StatusCodes.Status500InternalServerError) : Results.Json(calls));
        await service.StartAsync();

        var weather = new
        {
            id = "weather-1",
            endpoint = $"{service.Urls.First().Replace("//", "//me:secret@")}/api",
            health = "/health",
            capabilities = new object[] { new { name = "forecast", path = "/v2/forecast", inputSchema = new { type = "string" } }, new { name = "refuse" }, new { name = "decline" }, new { name = "stumble" } },
        };
        (await node.PostAsync("/v1/agents", weather))["code"]!.ToString().ShouldBe("connection-failed");
        isWell = true;
        (await node.PostAsync("/v1/agents", weather))["id"]!.ToString().ShouldBe("weather-1");

        var found = await node.GetAsync("/v1/agents/weather-1");
        (found["kind"]!.ToString(), found["availability"]!.ToString()).ShouldBe(("service", "healthy"));
        (found["endpoint"]!.ToString(), found["health"]!.ToString()).ShouldBe(($"{service.Urls.First()}/api", $"{service.Urls.First()}/api/health"));

        (await AskAsync("forecast"))["result"]!.ToJsonString().ShouldBe("""{"city":"Oslo","sky":"clear"}""");
        (await AskAsync("refuse"))["problem"]!.ToJsonString().ShouldContain("There is no such city.");
        (await AskAsync("decline"))["problem"]!["code"]!.ToString().ShouldBe("declined");
        (await AskAsync("stumble"))["result"]!.GetValue<int>().ShouldBe(2);

        (await node.Http.DeleteAsync("/v1/agents/weather-1")).StatusCode.ShouldBe(HttpStatusCode.NoContent);
    }

    [Fact]
    public async Task A_service_that_fails_its_checks_gets_no_tasks_until_one_succeeds()
    {
        var isWell = true;
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var service = builder.Build();
        service.MapGet("/health", () => isWell ? Results.Ok() : Results.StatusCode(StatusCodes.Status503ServiceUnavailable));
        service.MapPost("/doze", () => isWell);
        await service.StartAsync();
        await node.PostAsync("/v1/agents", new { id = "dozer-1", endpoint = service.Urls.First(), health = "/health", capabilities = new[] { new { name = "doze" } } });

        isWell = false;
        await UntilIsAsync("dozer-1", "unhealthy");
        var task = node.PostAsync("/v1/tasks?wait=true", new { capability = "doze" });

        // For a moment, the node may still check the address that this id had in the test's run for another tenant.
        await Wait.UntilAsync(
            () => node.GetAsync("/v1/agents/dozer-1/health"), checks => $"{checks.AsArray().FirstOrDefault()?["description"]}".Contains(": 503"));
        isWell = true;

        (await task)["result"]!.GetValue<bool>().ShouldBeTrue();
        (await node.GetAsync("/v1/agents/dozer-1"))["status"]!.ToString().ShouldBe("active");
        (await node.Http.DeleteAsync("/v1/agents/dozer-1")).StatusCode.ShouldBe(HttpStatusCode.NoContent);
    }

    [Fact]
    public async Task A_service_keeps_its_new_health_check_while_a_node_offers_it_again()
    {
        using var asNode = Tenant.UseAll();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var (services, checks) = (node.Services.GetRequiredService<ServiceClient>(), node.Services.GetRequiredService<WorkerHealthChecks>());
        await RegisterAsync(healthIntervalMs: 60_000);

        for (var interval = 60_001; interval <= 60_030; interval++)
        {
            var registering = RegisterAsync(interval);
            while (!registering.IsCompleted) await services.OfferAsync("mover-1", CancellationToken.None);
            await registering;

            (await checks.FindAsync("mover-1")).ShouldNotBeNull().IntervalMs.ShouldBe(interval);
        }

        (await node.Http.DeleteAsync("/v1/agents/mover-1")).StatusCode.ShouldBe(HttpStatusCode.NoContent);

        Task RegisterAsync(int healthIntervalMs) => node.PostAsync("/v1/agents", new
        {
            id = "mover-1",
            endpoint = $"http://{listener.LocalEndpoint}",
            health = $"tcp://{listener.LocalEndpoint}",
            healthIntervalMs,
            capabilities = new[] { new { name = "move" } },
        });
    }

    [Fact]
    public async Task A_worker_is_unhealthy_when_its_port_is_closed()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await node.PostAsync("/v1/agents", new { id = "listener-1", health = $"tcp://{listener.LocalEndpoint}", healthMaxFailures = 1, capabilities = new[] { new { name = "listen" } } });
        await UntilIsAsync("listener-1", "healthy");

        listener.Stop();

        await UntilIsAsync("listener-1", "unhealthy");
        (await node.Http.DeleteAsync("/v1/agents/listener-1")).StatusCode.ShouldBe(HttpStatusCode.NoContent);
    }

    [Theory]
    [InlineData("ftp://127.0.0.1/health", null, "'ftp://127.0.0.1/health' is not a health address")]
    [InlineData("/health", null, "'/health' is not a health address")]
    [InlineData("tcp://127.0.0.1", null, "has no port")]
    [InlineData("tcp://127.0.0.1:1", 0, "interval of 0 ms")]
    [InlineData("tcp://localhost:1", null, "'localhost' is this machine")]
    [InlineData("tcp://127.0.0.1:1", null, "should accept connections")]
    public async Task A_health_check_that_cannot_work_is_refused(string health, int? healthIntervalMs, string reason) =>
        (await node.PostAsync("/v1/agents", new { id = "wrong-1", health, healthIntervalMs, capabilities = new[] { new { name = "any" } } }))["detail"]!.ToString().ShouldContain(reason);

    [Theory]
    [InlineData("http://localhost:1", "private-address")]
    [InlineData("localhost", "invalid-request")]
    public async Task What_cannot_be_called_is_refused(string endpoint, string code) =>
        (await node.PostAsync("/v1/agents", new { id = "wrong-1", endpoint, capabilities = new[] { new { name = "any" } } }))["code"]!.ToString().ShouldBe(code);

    private async Task UntilIsAsync(string agent, string availability)
    {
        await Wait.UntilAsync(() => node.GetAsync($"/v1/agents/{agent}"), agent => agent["availability"]!.ToString() == availability);
    }

    private Task<JsonNode> AskAsync(string capability) => node.PostAsync("/v1/tasks?wait=true", new { capability, input = "Oslo" });
}
