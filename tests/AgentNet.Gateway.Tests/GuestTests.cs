using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Common;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Tests;

/// <summary>A node inside an existing application.</summary>
public sealed class GuestTests(GuestApplication shop) : IClassFixture<GuestApplication>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("/v1/tasks", null, null, 302)]
    [InlineData("/v1/tasks", null, "full-key", 302)]
    [InlineData("/v1/tasks", "customer", null, 200)]
    [InlineData("/v1/agents", "staff", "full-key", 404)]
    [InlineData("/agents/v1/cluster", null, "full-key", 401)]
    [InlineData("/agents/v1/cluster", "customer", "full-key", 403)]
    [InlineData("/agents/v1/cluster", "staff,full", null, 401)]
    [InlineData("/agents/v1/cluster", "staff", "read-key", 200)]
    [InlineData("/agents/metrics", "staff,full", null, 401)]
    [InlineData("/agents/a2a/tasks", "staff,full", null, 401)]
    [InlineData("/agents/.well-known/agent-card.json", null, null, 302)]
    [InlineData("/agents/health/live", null, null, 200)]
    public async Task The_login_of_the_application_and_the_keys_of_the_node_are_checked_separately(string path, string? roles, string? key, int status)
    {
        using var http = await shop.ConnectAsync(roles, key);

        ((int)(await http.GetAsync(path)).StatusCode).ShouldBe(status);
    }

    [Fact]
    public async Task A_role_of_the_application_adds_nothing_to_a_key()
    {
        using var http = await shop.ConnectAsync("staff,full", "read-key");

        (await http.PostAsJsonAsync("/agents/v1/tasks", new { capability = "greet", input = "Ada" })).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task Links_descriptions_and_the_audit_log_follow_the_prefix()
    {
        using var http = await shop.ConnectAsync("staff", "full-key");
        (await http.PutAsJsonAsync("/agents/v1/state/colour", "red")).EnsureSuccessStatusCode();

        (await http.GetStringAsync("/agents/.well-known/agent-card.json")).ShouldContain($"{shop.Url}/agents/a2a");
        (await http.GetStringAsync("/agents/.well-known/ai-catalog.json")).ShouldContain($"{shop.Url}/agents/mcp");
        (await http.GetStringAsync("/openapi/v1.json")).ShouldNotContain("/agents");
        var description = JsonNode.Parse(await http.GetStringAsync("/agents/openapi/v1.json"))!;
        $"{description["paths"]!["/agents/v1/tasks"]!["post"]!["operationId"]}".ShouldBe("postTasks");
        await Wait.UntilAsync(() => http.GetStringAsync("/agents/v1/audit"), log => log.Contains("\"state.put\""));
        NodeFile.FindRunning(shop.DataFolder).Single().Url.ShouldBe(new Uri($"{shop.Url}/agents/"));
    }

    [Fact]
    public void A_health_check_of_the_application_keeps_its_name() =>
        ChecksOf(shop.Services).ShouldBe(["node", "coordinator", "agentnet-database", "database"], ignoreOrder: true);

    [Fact]
    public async Task Without_routes_of_the_node_a_probe_waits_for_its_start_and_ignores_later_faults()
    {
        // The start lasts until the second node has joined.
        await using var app = Build(_ => { }, ("akka:cluster:min-nr-of-members", "2"));
        app.MapHealthChecks("/healthz");
        await app.StartNodeAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        var seed = Akka.Cluster.Cluster.Get(app.Services.GetRequiredService<Akka.Actor.ActorSystem>()).SelfAddress;

        (await http.GetAsync("/healthz")).StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);

        await using var second = Build(_ => { }, ("AgentNet:Name", "n2"), ("AgentNet:Seeds:0", $"{seed.Host}:{seed.Port}"));
        await second.StartNodeAsync();
        await Wait.UntilAsync(() => http.GetAsync("/healthz"), answer => answer.IsSuccessStatusCode);

        await second.StopAsync();
        await app.StopAsync();
        (await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status.ShouldBe(HealthStatus.Healthy);
    }

    [Fact]
    public async Task The_client_workers_and_joining_nodes_work_below_a_prefix()
    {
        await using var app = Build(_ => { });
        app.MapAgentNet("/shop/agents/", AgentNetRoutes.Api);
        await app.StartNodeAsync();
        await app.WaitUntilReadyAsync();
        var url = $"{app.Urls.First()}/shop/agents";
        using var http = new HttpClient();
        using var client = new AgentNetHttpClient(url);

        (await client.CallAsync<string>("greet", "Ada")).ShouldBe("Hello, Ada");
        (await http.GetAsync($"{url}/metrics")).StatusCode.ShouldBe(HttpStatusCode.NotFound);
        (await Joining.NetworkInvitation.AcceptAsync(new AgentNetOptions { Join = new Uri(url), Service = "other" }, new(), null)).ShouldNotBeNull();
        (await http.PostAsJsonAsync($"{url}/v1/agents", new { id = "counter-1", capabilities = new[] { new { name = "count" } } })).EnsureSuccessStatusCode();
        using var socket = new System.Net.WebSockets.ClientWebSocket();
        await socket.ConnectAsync(new Uri($"{url.Replace("http:", "ws:")}/v1/agents/counter-1/connect"), CancellationToken.None);
        socket.Abort();
        ChecksOf(app.Services).ShouldBeEmpty();
        await app.StopAsync();
    }

    [Theory]
    [InlineData("http://shop:8080", "http://shop:8080/")]
    [InlineData("http://shop:8080/dashboard/tasks/17?tab=1", "http://shop:8080/")]
    [InlineData("http://shop:8080/agents", "http://shop:8080/agents/")]
    [InlineData("http://shop:8080/shop/agents/v1/tasks", "http://shop:8080/shop/agents/")]
    public void An_address_keeps_its_prefix_and_loses_its_page(string typed, string root) => NodeUrl.RootOf(new Uri(typed)).AbsoluteUri.ShouldBe(root);

    [Fact]
    public async Task Only_routes_that_could_never_answer_stop_the_start()
    {
        await using var app = Build(_ => { });
        app.MapAgentNet();
        app.MapHealthChecks("/health/ready");
        app.MapGet("/V1/tasks/{number}", (string number) => number);
        app.MapGet("/health/live", () => "A route with a method comes first.");
        app.MapPatch("/v1/agents", () => "");

        (await Should.ThrowAsync<InvalidOperationException>(app.StartNodeAsync)).Message.ShouldContain("map /v1/tasks/{id}, /health/ready. Give");
        await app.StopAsync();
    }

    [Theory]
    [InlineData(AgentNetRoutes.None, true)]
    [InlineData(AgentNetRoutes.Health, true)]
    [InlineData(AgentNetRoutes.Api, false)]
    [InlineData(AgentNetRoutes.Mcp, false)]
    [InlineData(AgentNetRoutes.Metrics, false)]
    public async Task In_a_container_only_routes_for_clients_need_keys(AgentNetRoutes parts, bool isAccepted)
    {
        await using var app = Build(_ => { }, ("urls", ""), ("http_ports", "0"));

        if (isAccepted) app.MapAgentNet("/agents", parts);
        else Should.Throw<AgentNetException>(() => app.MapAgentNet("/agents", parts)).Code.ShouldBe("api-key-missing");
    }

    [Theory]
    [InlineData("agents", AgentNetRoutes.All)]
    [InlineData("/{tenant}", AgentNetRoutes.All)]
    [InlineData("/api/v1", AgentNetRoutes.All)]
    [InlineData("/agents", AgentNetRoutes.A2A)]
    [InlineData("/agents", AgentNetRoutes.Catalog)]
    public async Task A_prefix_or_parts_that_cannot_work_are_refused(string prefix, AgentNetRoutes parts)
    {
        await using var app = Build(_ => { });

        Should.Throw<ArgumentException>(() => app.MapAgentNet(prefix, parts));
    }

    [Fact]
    public async Task The_keys_cannot_be_switched_off()
    {
        await using var app = Build(_ => { });
        app.MapAgentNet("/agents").AllowAnonymous();

        var sources = ((Microsoft.AspNetCore.Routing.IEndpointRouteBuilder)app).DataSources;
        Should.Throw<InvalidOperationException>(() => sources.SelectMany(source => source.Endpoints).ToList()).Message.ShouldContain("AllowAnonymous");
    }

    [Fact]
    public async Task The_application_keeps_its_own_scheme_for_tokens()
    {
        await using var app = Build(
            services => services.AddAuthentication().AddJwtBearer(jwt => jwt.Audience = "shop"),
            ("Gateway:JwtAuthority", "http://127.0.0.1:1"),
            ("Gateway:JwtAudience", "agents"));
        var tokens = app.Services.GetRequiredService<IOptionsMonitor<JwtBearerOptions>>();

        (await app.Services.GetRequiredService<IAuthenticationSchemeProvider>().GetDefaultChallengeSchemeAsync())!.Name.ShouldBe("Bearer");
        tokens.Get("Bearer").Audience.ShouldBe("shop");
        tokens.Get(app.Services.GetRequiredService<Gateway.Access.SignInSchemes>().TokenScheme).Audience.ShouldBe("agents");
    }

    private static IEnumerable<string> ChecksOf(IServiceProvider services) =>
        services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations.Select(check => check.Name);

    private WebApplication Build(Action<IServiceCollection> configure, params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, settings);
        configure(builder.Services);
        return builder.AddAgentNet(net => net.AddAgent("greeter", "greet", (string name) => $"Hello, {name}")).Build();
    }
}
