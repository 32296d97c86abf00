using System.Net;
using System.Net.Http.Json;
using AgentNet.Agents;
using AgentNet.Diagnosis;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Costs;

[NotUnder(Profile.Tenant, "These tests concern the node, and their users have no tenant.")]
public sealed class CapTests : IDisposable
{
    private static readonly string[] Protocols = [ChatPage.AgUi, ChatPage.AiSdk, ChatPage.OpenAI];

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_message_above_a_rate_gets_429_with_the_time_to_wait()
    {
        await using var app = await StartAsync("For=network Tasks=1 Per=hour");
        var page = PageOf(app, "alice");
        (await page.SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");

        foreach (var protocol in Protocols)
        {
            using var response = await page.SendAsync(HttpMethod.Post, protocol, page.BodyOf("Again", "m2"));
            var refused = await ChatResult.ReadAsync(response);
            refused.Refusal.ShouldBe("429 rate-limited");
            refused.Body.ShouldContain("allows 1 request each hour. Try again after ");
            response.Headers.RetryAfter!.Delta!.Value.TotalMinutes.ShouldBeInRange(45, 61);
        }

        using var http = new HttpClient { BaseAddress = new Uri(page.Url) };
        using var submitted = await http.PostAsJsonAsync("/v1/tasks", new { capability = "spend", input = 1 });
        (submitted.StatusCode, submitted.Headers.RetryAfter is not null).ShouldBe((HttpStatusCode.TooManyRequests, true));
        (await page.GetExchangesAsync()).Count.ShouldBe(1);
        await app.StopAsync();
    }

    [Fact]
    public async Task Operators_are_warned_before_a_chat_names_the_cap_which_forgetting_does_not_reset()
    {
        await using var app = await StartAsync("For=person Tokens=100000 Per=month");
        var page = PageOf(app, "alice");
        await SpendAsync(80_000);

        var findings = await app.Services.GetRequiredService<NetworkDiagnosis>().FindAsync();
        findings.Single(finding => finding.Rule == "cap-nearly-used").Detail.ShouldStartWith("Person 'alice' has used 80 % of the quota 'limit'");
        (await page.SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");

        await SpendAsync(19_985);
        foreach (var (number, protocol) in Protocols.Index())
            (await page.SayAsync("Again", $"again-{number}", protocol)).Body.ShouldContain("for the use of language models is reached. Try again after ");
        var whole = new { messages = new[] { new { role = "user", content = "Again" } } };
        (await page.PostAsync(ChatPage.OpenAI, whole)).Refusal.ShouldBe("429 cap-reached");
        (await PageOf(app, "bob").SayAsync("Hello")).Text.ShouldBe("Message 1: Hello");

        await app.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync("alice");
        (await page.SayAsync("Hello", "new")).Body.ShouldContain("is reached");
        await app.StopAsync();

        Task SpendAsync(int tokens) => app.Services.GetRequiredService<TaskClient>()
            .RunAsync(new TaskRequest { Capability = "spend", Person = "alice", Input = Payload.FromObject(tokens) });
    }

    private static ChatPage PageOf(WebApplication app, string person) => new(app.Urls.First(), "/chat", person, "thread");

    private static async Task<int> RecordAsync(int tokens, TaskContext task)
    {
        await task.Budget.RecordAsync(new TaskStep { Name = "paint", What = "painter", Usage = new Usage { InputTokens = tokens } });
        return tokens;
    }

    /// <param name="cap">Its settings, each as NAME=VALUE.</param>
    private async Task<WebApplication> StartAsync(string cap)
    {
        var settings = cap.Split(' ').Select(setting => setting.Split('=')).Select(setting => ($"AgentNet:Caps:limit:{setting[0]}", setting[1]));
        var builder = TestHost.CreateWebBuilder(_folder.Path, [.. settings]);
        builder.UseProfile();
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(net => new DeskModel(_folder.Path).AddTo(net.AddAgent("spender", "spend", RecordAsync)));
        var app = builder.Build();
        app.MapAgentNet("", AgentNetRoutes.Api);
        app.MapAgentChat("/chat", "support");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        return app;
    }
}
