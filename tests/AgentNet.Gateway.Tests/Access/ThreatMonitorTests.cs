using System.Net;
using System.Security.Claims;
using System.Text;
using AgentNet.Audit;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Threats;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Gateway.Tests.Access;

[NotUnder(Profile.SecondTenant, "The alerts and suspensions of the first run remain.")]
public sealed class ThreatMonitorTests(ThreatMonitorTests.WatchedNode node) : IClassFixture<ThreatMonitorTests.WatchedNode>
{
    private const int Refusals = 3;

    [Fact]
    public async Task Many_refusals_raise_an_alert_and_suspend_a_listed_client_for_a_time()
    {
        (await ReadMetricAsync("prober")).ShouldBe("0");
        await GetRefusedAsync("prober");
        node.Clock.Advance(TimeSpan.FromMinutes(2));
        await GetRefusedAsync("prober");

        var answer = await SendAsync("prober");
        (answer.StatusCode, answer.Headers.RetryAfter!.Delta!.Value).ShouldBe((HttpStatusCode.TooManyRequests, TimeSpan.FromMinutes(3)));
        using var client = new AgentNetHttpClient(node.Url, "prober");
        (await Should.ThrowAsync<AgentNetHttpException>(() => client.SubmitAsync("greet"))).Code.ShouldBe("client-suspended");
        node.Log.Text.ShouldContain("the client 'prober': 3 refused requests within a minute");
        await Wait.UntilAsync(() => ReadMetricAsync("prober"), count => count == "1");
        (await FindAlertsAsync(new FindAudit { Action = "threats", Client = "prober", Outcome = "client-suspended" })).ShouldHaveSingleItem();

        node.Clock.Advance(TimeSpan.FromMinutes(3));
        (await SendAsync("prober")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Theory]
    [InlineData("model", "/mcp", "tools/call", """{ "name": "greet", "arguments": { "name": "Ada" } }""")]
    [InlineData("peer", "/a2a", "SendMessage", """
        { "message": { "messageId": "1", "role": "ROLE_USER", "parts": [{ "data": { "name": "Ada" } }], "metadata": { "skillId": "greet" } } }
        """)]
    public async Task Refusals_count_and_suspensions_apply_over_MCP_and_A2A(string key, string path, string method, string parameters)
    {
        var call = $$"""{ "jsonrpc": "2.0", "id": 1, "method": "{{method}}", "params": {{parameters}} }""";
        for (var sent = 0; sent < Refusals; sent++) (await CallAsync()).ShouldContain("may neither use nor offer");

        (await CallAsync()).ShouldContain("CLIENT_SUSPENDED");

        async Task<string> CallAsync() => await (await SendAsync(key, path, body: call)).Content.ReadAsStringAsync();
    }

    [Fact]
    public async Task An_administrator_ends_a_suspension()
    {
        await GetRefusedAsync("clumsy");
        (await SendAsync("clumsy")).StatusCode.ShouldBe(HttpStatusCode.TooManyRequests);

        await SendAsync("admin", "/v1/clients/clumsy/unblock", body: "{}");

        (await SendAsync("clumsy")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Theory]
    [InlineData("wrong", "bystander", "unidentified callers")]
    [InlineData("reader", "reader", "the keys without a name that have the role read-only")]
    [InlineData("unlisted", "unlisted", "the client 'unlisted'")]
    public async Task Other_refusals_raise_an_alert_and_lock_out_no_client_at_that_address(string key, string served, string caller)
    {
        await GetRefusedAsync(key);

        node.Log.Text.ShouldContain($"{caller}: 3 refused requests within a minute. No caller is suspended");
        (await SendAsync(served)).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await SendAsync(key, "/.well-known/agent-card.json")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task A_person_is_suspended_alone()
    {
        await GetRefusedAsync("shop", "mallory");

        (await SendAsync("shop", person: "mallory")).StatusCode.ShouldBe(HttpStatusCode.TooManyRequests);
        (await SendAsync("shop", person: "alice")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await SendAsync("shop")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await SendAsync("desk", person: "mallory")).StatusCode.ShouldBe(HttpStatusCode.OK);
        (await FindAlertsAsync(new FindAudit { Target = "person@mallory" })).ShouldHaveSingleItem();
        (await (await SendAsync("admin", "/v1/audit")).Content.ReadAsStringAsync()).ShouldNotContain("mallory");
        node.Log.Text.ShouldNotContain("mallory");
    }

    [Fact]
    public void A_token_with_the_name_of_a_client_suspends_only_its_subject()
    {
        var monitor = CreateMonitor(new ThreatOptions { RefusalsPerMinute = 1, SuspendClients = ["billing", "subject-1", "subject-2"] });

        monitor.CountRefusal(Token("subject-1"), "not-allowed");

        monitor.CountRequest(Token("subject-1")).ShouldNotBeNull();
        monitor.CountRequest(Token("subject-2")).ShouldBeNull();
        monitor.CountRequest(Client("billing")).ShouldBeNull();

        static ClaimsPrincipal Token(string subject) =>
            new(new ClaimsIdentity([new(ClaimTypes.Name, "billing"), new(ClaimTypes.NameIdentifier, subject), new("agentnet:checked", "")], "Bearer"));
    }

    [Theory]
    [InlineData(Roles.User, 100, 1000, 1000)]
    [InlineData(Roles.User, 1, 600, 600)]
    [InlineData(Roles.User, 700, 7000, 7000)]
    [InlineData(Roles.Worker, 100, 1000, 10_000)]
    public void A_surge_is_measured_against_the_usual_rate_and_suspends_no_worker(string role, int usual, int threshold, int served)
    {
        var name = $"{role}-{usual}";
        var monitor = CreateMonitor(new ThreatOptions { SuspendClients = [name] });
        for (var hour = 0; hour < 3; hour++)
        {
            Send(usual).ShouldBe(usual);
            node.Clock.Advance(TimeSpan.FromHours(1));
        }

        Send(10_000).ShouldBe(served);

        node.Log.Text.Split('\n').Where(line => line.Contains($"'{name}'")).ShouldHaveSingleItem()
            .ShouldContain($"{threshold} requests within a minute, where {usual} are usual");

        int Send(int requests) => Enumerable.Repeat(Client(name, role), requests).Count(client => monitor.CountRequest(client) is null);
    }

    [Fact]
    public void No_person_is_suspended_by_default() => IsSuspendedByRefusal(CreateMonitor(new() { RefusalsPerMinute = 1 }), Person("ada")).ShouldBeFalse();

    [Fact]
    public void A_crowd_neither_fills_the_memory_nor_ends_a_suspension()
    {
        var monitor = CreateMonitor(new ThreatOptions { RefusalsPerMinute = 1, SuspendPeople = true, SuspendClients = ["billing"] });
        IsSuspendedByRefusal(monitor, Person("first")).ShouldBeTrue();
        for (var number = 0; number < ThreatMonitor.MaxCallers; number++) monitor.CountRequest(Person($"p{number}")).ShouldBeNull();

        IsSuspendedByRefusal(monitor, Person("late")).ShouldBeFalse();
        IsSuspendedByRefusal(monitor, Client("billing")).ShouldBeTrue();

        node.Clock.Advance(TimeSpan.FromMinutes(2));
        IsSuspendedByRefusal(monitor, Person("late")).ShouldBeTrue();
        monitor.CountRequest(Person("first")).ShouldNotBeNull();
    }

    private static ClaimsPrincipal Client(string name, string role = Roles.User) => new KnownClient(name, new ClientOptions { Role = role }).ToPrincipal();

    private static ClaimsPrincipal Person(string id) => new(new PersonIdentity(id, "acme"));

    private static bool IsSuspendedByRefusal(ThreatMonitor monitor, ClaimsPrincipal user)
    {
        monitor.CountRefusal(user, "not-allowed");
        return monitor.CountRequest(user) is not null;
    }

    private ThreatMonitor CreateMonitor(ThreatOptions threats) =>
        new(new GatewayOptions { ApiKeys = ["admin"], Threats = threats }, node.Services.GetRequiredService<ThreatAlerts>(), node.Clock);

    private Task<IReadOnlyList<AuditRecord>> FindAlertsAsync(FindAudit query) => node.Services.GetRequiredService<AuditLog>().FindAsync(query);

    private async Task<string> ReadMetricAsync(string client) => (await (await SendAsync("admin", "/metrics")).Content.ReadAsStringAsync()).Split('\n')
        .Single(line => line.StartsWith("agentnet_threats_total", StringComparison.Ordinal) && line.Contains(client) && line.Contains("refusals"))
        .Split("} ")[1].Split(' ')[0];

    private async Task GetRefusedAsync(string key, string? person = null)
    {
        for (var sent = 0; sent < Refusals; sent++)
            (await SendAsync(key, "/v1/clients", person)).StatusCode.ShouldBeOneOf(HttpStatusCode.Unauthorized, HttpStatusCode.Forbidden);
    }

    private async Task<HttpResponseMessage> SendAsync(string key, string path = "/v1/tasks", string? person = null, string? body = null)
    {
        using var http = new HttpClient { BaseAddress = new Uri(node.Url), DefaultRequestHeaders = { Authorization = new("Bearer", key) } };
        http.DefaultRequestHeaders.Accept.ParseAdd("application/json, text/event-stream");
        if (person is not null) http.DefaultRequestHeaders.Add(PersonSignIn.Header, person);
        return await (body is null ? http.GetAsync(path) : http.PostAsync(path, new StringContent(body, Encoding.UTF8, "application/json")));
    }

    /// <summary>A node whose clients have their names as keys. Only its monitor uses the test's clock.</summary>
    public sealed class WatchedNode : NodeFixture
    {
        private static readonly string[] Listed = ["prober", "clumsy", "bystander", "peer", "model"];

        public FakeTimeProvider Clock { get; } = new();

        internal LogLines Log { get; } = new();

        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(DataFolder, [
                .. Listed.Concat(["unlisted", "shop", "desk"]).Select(name => ($"Gateway:Clients:{name}:Key", name)),
                .. Listed.Select((name, index) => ($"Gateway:Threats:SuspendClients:{index}", name)),
                ("Gateway:ApiKeys", "admin"),
                ("Gateway:ReadOnlyKeys", "reader"),
                ("Gateway:Clients:peer:May", "fail"),
                ("Gateway:Clients:model:May", "fail"),
                ("Gateway:Clients:shop:SpeaksForPeople", "true"),
                ("Gateway:Clients:desk:SpeaksForPeople", "true"),
                ("Gateway:Threats:SuspendPeople", "true"),
                ("Gateway:Threats:RefusalsPerMinute", $"{Refusals}")]);
            builder.AddAgentNet(net => net.AddAgent<TestAgent>());
            builder.Logging.AddProvider(Log);
            builder.Services.AddSingleton(services => ActivatorUtilities.CreateInstance<ThreatMonitor>(services, Clock));
            return builder.Build().MapAgentNet();
        }
    }
}
