using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Access;
using AgentNet.People;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;

namespace AgentNet.Gateway.Tests.Access;

/// <summary>What a key can read and answer besides its own work. Each client has its name as its key.</summary>
public sealed class NarrowKeyTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private WebApplication? _app;

    [Theory]
    [InlineData("0.4", false)]
    [InlineData("0.5", true)]
    public async Task A_list_of_capabilities_hides_the_results_questions_and_decisions_of_others(string defaults, bool isNarrow)
    {
        await StartAsync(defaults);
        await SendAsync("admin", "/v1/tasks?wait=true", new { id = "salary", capability = "salary" });
        var question = await AskAsync();

        foreach (var path in (string[])["/v1/tasks/salary", "/v1/tasks/salary?wait=true", "/v1/tasks/salary/result"])
            (await SendAsync("shop", path)).Contains("top secret").ShouldBe(!isNarrow, path);
        (await SendAsync("shop", "/v1/tasks?wait=true", new { capability = "echo", input = new Dictionary<string, string> { ["$from"] = "salary" }, dependencies = (string[])["salary"] }))
            .Contains("top secret").ShouldBe(!isNarrow);
        (await SendAsync("shop", "/v1/inbox")).Contains("Pay?").ShouldBe(!isNarrow);
        (await SendAsync("shop", "/v1/decisions")).Contains("not-allowed").ShouldBe(isNarrow);
        await SendAsync("shop", $"/v1/inbox/{question}", new { answer = "yes" });
        (await SendAsync("admin", "/v1/inbox")).Contains("Pay?").ShouldBe(isNarrow);
        (await SendAsync("shop", "/v1/tasks?wait=true", new { capability = "echo", input = "my own" })).ShouldContain("\"result\":\"my own\"");
    }

    [Theory]
    [InlineData("0.4", "clerk", true)]
    [InlineData("0.5", "clerk", false)]
    [InlineData("0.5", "bot", true)]
    [InlineData("0.5", "admin", true)]
    public async Task A_key_answers_only_for_its_roles_and_its_decision_is_listed(string defaults, string client, bool mayAnswer)
    {
        await StartAsync(defaults);

        var answer = await SendAsync(client, $"/v1/inbox/{await AskAsync()}", new { answer = "yes" });

        answer.Contains("AnswersFor").ShouldBe(!mayAnswer);
        if (!mayAnswer) return;
        await Wait.UntilAsync(() => SendAsync("admin", "/v1/decisions"), decisions => decisions.Contains("\"outcome\":\"approved\""));
        (await SendAsync("admin", "/v1/audit")).ShouldContain("inbox.decide");
    }

    [Fact]
    public async Task An_answer_of_several_megabytes_is_refused_and_the_question_stays_open()
    {
        await StartAsync("0.5");

        var answer = await SendAsync("admin", $"/v1/inbox/{await AskAsync()}", new { answer = $"no, {new string('x', 5_000_000)}" });

        answer.ShouldContain("payload-too-large");
        (await SendAsync("admin", "/v1/inbox")).ShouldContain("Pay?");
    }

    [Fact]
    public async Task An_empty_tenant_is_refused()
    {
        await StartAsync("0.5");

        Should.Throw<AgentNetException>(() => Tenant.Use("")).Message.ShouldContain("Tenant.UseAll()");
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _app!.StopAsync();
        await _app.DisposeAsync();
    }

    public void Dispose() => _folder.Dispose();

    private async Task StartAsync(string defaults)
    {
        _app = GatewayNode.Create(
            _folder.Path,
            net => net
                .AddAgent("payroll", "salary", () => "top secret")
                .AddAgent("parrot", "echo", (string text) => text)
                .AddAgent("bank", "pay", (TaskContext context) => context.ApproveAsync(Addressee.Role("manager"), "Pay?")),
            [
                ("AgentNet:Defaults", defaults), ("Gateway:ApiKeys:0", "admin"), ("Gateway:Clients:shop:May:0", "echo"), ("Gateway:Clients:bot:AnswersFor:0", "manager"),
                .. ((string[])["shop", "bot", "clerk"]).Select(name => ($"Gateway:Clients:{name}:KeyHash", ClientOptions.HashOf(name))),
            ]);
        await _app.StartNodeAsync();
        await _app.UntilReadyAsync();
    }

    private async Task<string> AskAsync()
    {
        await SendAsync("admin", "/v1/tasks", new { capability = "pay" });
        var inbox = await Wait.UntilAsync(() => SendAsync("admin", "/v1/inbox"), questions => questions.Contains("Pay?"));
        return $"{JsonNode.Parse(inbox)![0]!["id"]}";
    }

    private async Task<string> SendAsync(string key, string path, object? body = null)
    {
        using var http = new HttpClient { BaseAddress = new Uri(_app!.Urls.First()), DefaultRequestHeaders = { Authorization = new("Bearer", key) } };
        using var answer = await (body is null ? http.GetAsync(path) : http.PostAsJsonAsync(path, body));
        return await answer.Content.ReadAsStringAsync();
    }
}
