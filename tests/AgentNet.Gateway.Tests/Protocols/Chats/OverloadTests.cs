using System.Net;
using System.Net.Http.Json;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using ModelContextProtocol.Client;
using ModelContextProtocol.Protocol;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>A node that answers one conversation at a time, and so has room for two callers.</summary>
[NotUnder(Profile.Tenant, "These tests concern the node, and their users have no tenant.")]
public sealed class OverloadTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Chats_refuse_a_message_before_they_store_anything_and_answer_those_that_they_have_accepted()
    {
        await using var app = await StartAsync(refusesPrograms: false);
        var accepted = await FillAsync(app);

        foreach (var protocol in (string[])[AgUi, AiSdk, ChatPage.OpenAI])
        {
            var page = PageOf(app, "late");
            using var response = await page.SendAsync(HttpMethod.Post, protocol, page.BodyOf("Hello"));
            (await ChatResult.ReadAsync(response)).Refusal.ShouldBe("503 queue-full");
            response.Headers.RetryAfter!.Delta.ShouldBe(TimeSpan.FromSeconds(5));
            response.Headers.Contains("x-should-retry").ShouldBeFalse();
        }

        var database = app.Services.GetRequiredService<Database>();
        var owners = await database.ReadAsync(db => db.ReadListAsync<string>($"SELECT owner FROM payloads", CancellationToken.None));
        owners.ShouldContain(owner => owner.EndsWith("one"));
        owners.ShouldAllBe(owner => !owner.EndsWith("late"));
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        await Wait.UntilAsync(() => http.GetStringAsync("/v1/findings"), findings => findings.Contains("is overloaded"));

        // A program that was written for an earlier release relies on the queue.
        var queued = app.Services.GetRequiredService<TaskClient>().RunAsync(TaskOf("queued"));
        await File.WriteAllTextAsync(_folder["gate"], "");
        foreach (var response in accepted) (await ChatResult.ReadAsync(response)).Text.ShouldEndWith("and ends.");
        (await queued).State.ShouldBe(TaskState.Completed);
        (await PageOf(app, "late").SayAsync("Hello")).Text.ShouldEndWith("Hello");
        await app.StopAsync();
    }

    [Fact]
    public async Task Programs_can_be_refused_in_every_protocol_but_their_batches_wait()
    {
        await using var app = await StartAsync(refusesPrograms: true);
        await FillAsync(app);
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()), DefaultRequestHeaders = { { "A2A-Version", "1.0" } } };
        var message = new { message = new { messageId = "m", role = "ROLE_USER", parts = new[] { new { text = "Hello" } } } };

        (string Path, object Body, HttpStatusCode Status, string Code)[] requests =
        [
            ("/v1/tasks", new { capability = "support", agent = "support@late", input = "Hello" }, HttpStatusCode.ServiceUnavailable, "queue-full"),
            ("/a2a/agents/support/message:send", message, HttpStatusCode.ServiceUnavailable, "QUEUE_FULL"),
            ("/a2a/agents/support", new { jsonrpc = "2.0", id = 1, method = "SendMessage", @params = message }, HttpStatusCode.OK, "QUEUE_FULL"),
        ];
        foreach (var (path, body, status, code) in requests)
        {
            using var response = await http.PostAsJsonAsync(path, body);
            (await response.Content.ReadAsStringAsync()).ShouldContain(code);
            (response.StatusCode, response.Headers.RetryAfter?.Delta).ShouldBe((status, TimeSpan.FromSeconds(5)));
        }

        await using var mcp = await McpClient.CreateAsync(new HttpClientTransport(new() { Endpoint = new Uri(http.BaseAddress, "/mcp") }));
        var called = await mcp.CallToolAsync("support", new Dictionary<string, object?> { ["input"] = "Hello" });
        called.Content.OfType<TextContentBlock>().Single().Text.ShouldEndWith("Try again in 5 s. (queue-full)");

        var (tasks, agent) = (app.Services.GetRequiredService<TaskClient>(), app.Services.GetRequiredKeyedService<AIAgent>("support"));
        (await Should.ThrowAsync<AgentNetException>(() => tasks.SubmitAsync(TaskOf("late")))).Code.ShouldBe("queue-full");
        (await Should.ThrowAsync<AgentNetException>(async () => await agent.RunAsync("Hello", await agent.CreateSessionAsync()))).Code.ShouldBe("queue-full");
        var batch = await tasks.SubmitAsync([TaskOf("first"), TaskOf("second")]);
        await File.WriteAllTextAsync(_folder["gate"], "");
        foreach (var task in batch) (await tasks.WaitAsync(task.Id)).State.ShouldBe(TaskState.Completed);
        await app.StopAsync();
    }

    private static TaskRequest TaskOf(string thread) => new() { Capability = "support", Agent = $"support@{thread}", Input = Payload.FromObject("Hello") };

    private static ChatPage PageOf(WebApplication app, string thread) => new(app.Urls.First(), "/chat", "alice", thread);

    private static async Task<HttpResponseMessage[]> FillAsync(WebApplication app)
    {
        return [await HoldAsync(PageOf(app, "one")), await HoldAsync(PageOf(app, "two"))];

        static Task<HttpResponseMessage> HoldAsync(ChatPage page) => page.SendAsync(HttpMethod.Post, AiSdk, page.BodyOf("hold gate"));
    }

    private async Task<WebApplication> StartAsync(bool refusesPrograms)
    {
        var builder = TestHost.CreateWebBuilder(
            _folder.Path, ("AgentNet:Tasks:MaxExchangesPerNode", "1"), ("AgentNet:Tasks:RefuseUnderOverload", $"{refusesPrograms}"));

        // One user stands for many here.
        builder.Configuration["AgentNet:Tasks:SharePerPerson"] = "1";
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(new DeskModel(_folder.Path).AddTo);
        var app = builder.Build();
        app.MapAgentNet();
        app.MapAgentChat("/chat", "support");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        return app;
    }
}
