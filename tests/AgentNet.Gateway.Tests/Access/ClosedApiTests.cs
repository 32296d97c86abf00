using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Tests.Signals;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Access;

/// <summary>A program with the defaults of 0.4 and without keys, in the environment Production.</summary>
public sealed class ClosedApiTests(ClosedApiTests.Shop shop) : IClassFixture<ClosedApiTests.Shop>, IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = new Uri(shop.Url) };

    [Theory]
    [InlineData("POST", "/v1/tasks")]
    [InlineData("GET", "/v1/inbox")]
    [InlineData("GET", "/v1/events")]
    [InlineData("GET", "/v1/work?capability=echo")]
    [InlineData("POST", "/v1/people/tokens")]
    [InlineData("POST", "/mcp")]
    [InlineData("POST", "/a2a")]
    [InlineData("POST", "/catalog/search")]
    [InlineData("GET", "/metrics")]
    public async Task A_request_is_refused_with_the_setting_that_allows_it(string method, string path)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = method == "POST" ? JsonContent.Create(new { }) : null };
        request.Headers.Authorization = new("Bearer", "any-key");

        using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        answer.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        var problem = await answer.Content.ReadAsStringAsync();
        problem.ShouldContain("api-closed");
        problem.ShouldContain("Gateway:AllowWithoutKeys=true");
    }

    [Theory]
    [InlineData("/health/live")]
    [InlineData("/health/ready")]
    [InlineData("/openapi/v1.json")]
    public async Task Public_routes_stay_open(string path) => (await _http.GetAsync(path)).StatusCode.ShouldBe(HttpStatusCode.OK);

    [Theory]
    [InlineData("/.well-known/agent-card.json")]
    [InlineData("/.well-known/ai-catalog.json")]
    public async Task Public_descriptions_list_no_capability(string path) => (await _http.GetStringAsync(path)).ShouldNotContain("echo");

    [Fact]
    public async Task A_chat_serves_the_users_of_the_application_but_the_API_does_not()
    {
        (await _http.GetAsync("/chat/threads")).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        (await _http.GetAsync("/login")).EnsureSuccessStatusCode();

        (await _http.GetAsync("/chat/threads")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await _http.GetAsync("/v1/inbox")).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
    }

    [Fact]
    public async Task A_short_token_is_accepted()
    {
        var created = await shop.Services.GetRequiredService<PersonTokens>().CreateAsync("ada", "echo");
        _http.DefaultRequestHeaders.Authorization = new("Bearer", created.Token);

        (await _http.GetAsync("/v1/inbox")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_webhook_needs_only_its_signature()
    {
        var sender = new WebhookSender(_http, shop.Services, new() { Kind = "hmac", Key = "order" });

        (await sender.DeliverAsync("""{"order":"17"}""")).Status.ShouldBe(200);
    }

    [FactIf(Has.Unix)]
    public async Task A_hosted_worker_is_admitted_by_its_own_key()
    {
        var file = Path.Combine(shop.DataFolder, "key");
        var key = await Wait.UntilAsync(() => File.Exists(file) ? File.ReadAllText(file) : "", text => text.EndsWith('\n'));
        _http.DefaultRequestHeaders.Authorization = new("Bearer", key.Trim());

        (await _http.GetFromJsonAsync<JsonNode>("/v1/agents"))!["agents"]!.AsArray().ShouldNotBeEmpty();
    }

    [Fact]
    public async Task A_program_that_joins_gets_the_setting_that_allows_it()
    {
        var refused = await Should.ThrowAsync<AgentNetException>(() => AgentNetClient.JoinAsync(shop.Url, defaults: TestDefaults.Newest));

        refused.Code.ShouldBe("join-failed");
        refused.Message.ShouldContain("Gateway:AllowWithoutKeys=true");
    }

    [Fact]
    public void The_log_says_once_that_the_API_is_closed() =>
        shop.Log.Text.Split('\n').Where(line => line.Contains("closed in the environment Production")).ShouldHaveSingleItem();

    public void Dispose() => _http.Dispose();

    public sealed class Shop : NodeFixture
    {
        internal LogLines Log { get; } = new();

        protected override IHost Build()
        {
            (string, string)[] worker = OperatingSystem.IsWindows() ? [] :
            [
                ("AgentNet:HostedWorkers:idle:Command", "printenv AGENTNET_KEY > key; exec tail -f /dev/null"),
                ("AgentNet:HostedWorkers:idle:Folder", DataFolder),
            ];
            var builder = TestHost.CreateWebBuilder(DataFolder, [.. TestDefaults.None, .. worker]);
            builder.Environment.EnvironmentName = Environments.Production;
            builder.Logging.AddProvider(Log).SetMinimumLevel(LogLevel.Warning);
            builder.Services.AddAuthentication().AddCookie();
            builder.AddAgentNet(defaults: TestDefaults.Newest, net => net.AddAgent("echo", "echo", (string text) => text));

            var app = builder.Build();
            app.MapAgentNet();
            app.MapAgentChat("/chat", "echo").RequireAuthorization();
            app.MapGet("/login", () => Results.SignIn(new ClaimsPrincipal(new ClaimsIdentity([new Claim("sub", "ada")], "Cookies"))));
            return app;
        }
    }
}
