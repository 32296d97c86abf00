using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Tenants;

/// <summary>Two customers use one network, and the same names for everything.</summary>
[NotUnder(Profile.Tenant, "It has tenants of its own, and an operator.")]
public sealed class TenantTests : IAsyncLifetime
{
    private static readonly TimeSpan TimeForStreams = TimeSpan.FromMilliseconds(200);

    private readonly TemporaryFolder _folder = new();
    private WebApplication _node = null!;
    private HttpClient _acme = null!;
    private HttpClient _beta = null!;
    private HttpClient _operator = null!;

    public async Task InitializeAsync()
    {
        _node = await GatewayNode.StartAsync(
            _folder.Path,
            net => net.AddAgent<TestAgent>(),
            ("AgentNet:Tasks:Retention", "1d"),
            ("Gateway:ApiKeys:0", "operator-key"),
            ("Gateway:Clients:acme-shop:Key", "acme-key"),
            ("Gateway:Clients:acme-shop:Role", "full"),
            ("Gateway:Clients:acme-shop:Tenant", "acme"),
            ("Gateway:Clients:beta-shop:Key", "beta-key"),
            ("Gateway:Clients:beta-shop:Role", "full"),
            ("Gateway:Clients:beta-shop:Tenant", "beta"));
        (_acme, _beta, _operator) = (Connect("acme-key"), Connect("beta-key"), Connect("operator-key"));

        HttpClient Connect(string key) =>
            new() { BaseAddress = new Uri(_node.Urls.First()), DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", key) } };
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_has_things_of_its_own_under_the_same_names_and_finds_no_word_of_the_other()
    {
        await UseEverythingAsync(_acme, "pineapple");
        await UseEverythingAsync(_beta, "quince");

        (await _beta.GetStringAsync("/v1/tasks/order")).ShouldContain("Hello, quince!");
        (await _beta.GetStringAsync("/v1/state/prices")).ShouldContain("quince");
        (await _beta.GetStringAsync("/v1/groups/buyers")).ShouldContain("quince");
        (await _beta.GetStringAsync("/v1/inbox")).ShouldContain("quince");
        (await _beta.GetStringAsync("/v1/signals")).ShouldContain("quince");
        (await _beta.GetStringAsync("/v1/schedules")).ShouldContain("quince");
        (await _beta.GetStringAsync("/v1/conversations")).ShouldContain("\"tester@alice\"");
        await Wait.UntilAsync(
            () => _acme.GetFromJsonAsync<JsonObject>("/v1/statistics"), statistics => statistics!["tasks"]!["completed"]!.GetValue<int>() == 6);

        // Also what is added later: an endpoint is closed to tenants unless it says otherwise.
        var answers = await ReadEverythingAsync(_beta);
        answers.Count.ShouldBeGreaterThan(40);
        answers.ShouldContain(answer => answer.Value.Contains("quince", StringComparison.Ordinal));
        foreach (var (path, answer) in answers) answer.ShouldNotContain("pineapple", customMessage: path);
        foreach (var (path, answer) in answers) answer.Replace("acme~order", "").ShouldNotContain("acme", customMessage: path);
        foreach (var (path, answer) in answers) answer.ShouldNotContain("beta~", customMessage: path);

        var all = await ReadEverythingAsync(_operator);
        all["/v1/tasks"].ShouldContain("acme~order");
        all["/v1/tasks"].ShouldContain("beta~order");
    }

    [Fact]
    public async Task What_belongs_to_the_other_looks_like_what_does_not_exist()
    {
        await SubmitAsync(_acme, new { id = "secret", capability = "wait" });

        foreach (var id in new[] { "secret", "acme~secret" })
        {
            (await RefuseAsync(_beta.GetAsync($"/v1/tasks/{id}"))).ShouldBe($"404 unknown-task There is no task '{id}'.");
            (await RefuseAsync(_beta.PostAsJsonAsync($"/v1/tasks/{id}/priority", new { priority = 9 }))).ShouldStartWith("404 unknown-task");
            (await _beta.PostAsJsonAsync($"/v1/tasks/{id}/cancel", new { })).StatusCode.ShouldBe(HttpStatusCode.NotFound);
        }

        (await _acme.GetFromJsonAsync<JsonObject>("/v1/tasks/secret"))!["state"]!.ToString().ShouldBe("in-progress");
        (await RefuseAsync(_beta.GetAsync("/v1/cluster/logs"))).ShouldStartWith("403 not-allowed");
        (await RefuseAsync(_beta.PostAsJsonAsync("/v1/agents/tester/pause", new { }))).ShouldStartWith("403 not-allowed");
        (await _acme.PostAsJsonAsync("/v1/tasks/secret/cancel", new { })).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task An_agent_works_in_the_tenant_of_its_task()
    {
        await SubmitAsync(_acme, new { capability = "sign" });

        (await _acme.GetStringAsync("/v1/state/signature")).ShouldContain("here");
        (await _beta.GetAsync("/v1/state/signature")).StatusCode.ShouldBe(HttpStatusCode.NotFound);

        var tasks = _node.Services.GetRequiredService<TaskClient>();
        using (Tenant.Use("acme")) await tasks.RunAsync(new TaskRequest { Id = "in-code", Capability = "greet", Input = Payload.FromObject(new Person("Ada")) });
        (await _acme.GetStringAsync("/v1/tasks/in-code")).ShouldContain("Ada");
    }

    private static async Task UseEverythingAsync(HttpClient tenant, string word)
    {
        var input = new { name = word };
        await SubmitAsync(tenant, new { id = "order", capability = "greet", input, name = word, labels = new { fruit = word } });
        await SubmitAsync(tenant, new { id = "talk", capability = "greet", agent = "tester@alice", input });
        await SubmitAsync(tenant, new { id = "copy", capability = "greet", input = new Dictionary<string, object> { ["name"] = new Dictionary<string, string> { ["$from"] = "order" } } });
        await SubmitAsync(tenant, new { id = "question", capability = Question.Capability, input = new { text = word } }, "/v1/tasks");
        await SubmitAsync(tenant, new { id = "bulk", tasks = new[] { new { capability = "greet", input } } }, "/v1/batches");
        await tenant.GetAsync("/v1/batches/bulk?wait=20");
        await SubmitAsync(tenant, new { id = "buyers", purpose = word }, "/v1/groups");
        await SubmitAsync(tenant, new { }, "/v1/groups/buyers/join/tester@alice");
        await SubmitAsync(tenant, new { agent = "tester@alice", type = "greet", content = input }, "/v1/messages");
        await SubmitAsync(tenant, new { }, $"/v1/signals/fruit/{word}?id=fruit");
        var message = new { messageId = "message", role = "ROLE_USER", parts = new[] { new { text = word } }, metadata = new { skillId = "greet" } };
        await SubmitAsync(tenant, new { message }, "/a2a/message:send");
        (await tenant.PutAsJsonAsync("/v1/state/prices?durable=true", word)).EnsureSuccessStatusCode();
        (await tenant.PutAsJsonAsync("/v1/schedules/order", new { cron = "@yearly", task = new { capability = "greet", input } })).EnsureSuccessStatusCode();
    }

    private static async Task SubmitAsync(HttpClient client, object body, string path = "/v1/tasks?wait=1")
    {
        var answer = await client.PostAsJsonAsync(path, body);
        answer.IsSuccessStatusCode.ShouldBeTrue($"{path}: {await answer.Content.ReadAsStringAsync()}");
    }

    /// <summary>Returns the answers of all endpoints that read something. Of those that answer with a stream, it returns the beginning.</summary>
    private async Task<Dictionary<string, string>> ReadEverythingAsync(HttpClient client)
    {
        var paths = _node.Services.GetServices<EndpointDataSource>().SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .Where(endpoint => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains("GET") == true)
            .SelectMany(endpoint => new[] { "order", "acme~order", "talk", "bulk", "buyers", "prices", "tester", "tester@alice" }.Select(id => endpoint.RoutePattern.RawText!
                .Replace("{id}", id).Replace("{taskId}", id).Replace("{key}", id).Replace("{name}", id).Replace("{agent}", "tester").Replace("{documentName}", "v1").Replace("{**resource}", "")))
            .Append("/v1/events?after=0").Append("/v1/tasks?pageSize=1000").Distinct();
        var answers = new Dictionary<string, string>();
        foreach (var path in paths) answers[path] = await ReadAsync(client, path);
        return answers;
    }

    private static async Task<string> ReadAsync(HttpClient client, string path)
    {
        using var answer = await client.GetAsync(path, HttpCompletionOption.ResponseHeadersRead);
        if (answer.Content.Headers.ContentType?.MediaType != "text/event-stream") return await answer.Content.ReadAsStringAsync();

        using var limit = new CancellationTokenSource(TimeForStreams);
        var (read, buffer) = (new StringBuilder(), new byte[1 << 16]);
        try
        {
            await using var content = await answer.Content.ReadAsStreamAsync(limit.Token);
            while (await content.ReadAsync(buffer, limit.Token) is > 0 and var count) read.Append(Encoding.UTF8.GetString(buffer, 0, count));
        }
        catch (OperationCanceledException)
        {
            // A stream never ends.
        }

        return read.ToString();
    }

    private static async Task<string> RefuseAsync(Task<HttpResponseMessage> sent)
    {
        using var answer = await sent;
        var problem = (await answer.Content.ReadFromJsonAsync<JsonObject>())!;
        return $"{(int)answer.StatusCode} {problem["code"]} {problem["detail"]!.ToString().Split(". ")[0]}.";
    }
}
