using Microsoft.AspNetCore.Builder;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>Tests that change a whole node, so each has its own.</summary>
[NotUnder(Profile.Tenant, "These tests concern the node, and their users have no tenant.")]
public sealed class ChatNodeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_that_stops_breaks_its_streams_so_that_no_client_takes_half_an_answer_for_the_whole()
    {
        await using var app = await StartAsync();
        var page = PageOf(app);
        using var response = await page.SendAsync(HttpMethod.Post, AgUi, page.BodyOf("hold forever"));

        await app.StopAsync();

        await Should.ThrowAsync<HttpRequestException>(() => ChatResult.ReadAsync(response));
    }

    [Fact]
    public async Task A_message_that_a_full_queue_has_refused_without_the_reason_can_be_sent_again()
    {
        await using var app = await StartAsync(("AgentNet:Tasks:MaxOpen", "1"), ("AgentNet:Tasks:SharePerPerson", "1"));
        var page = PageOf(app);
        var first = await page.SayUntilAsync("hold forever", "begins");

        foreach (var protocol in (string[])[AgUi, AiSdk, ChatPage.OpenAI])
        {
            var refused = await page.SayAsync("Hello", "m2", protocol);
            refused.Refusal.ShouldBe("503 queue-full");
            refused.Body.ShouldContain("The chat is not available at the moment.");
            refused.Body.ShouldNotContain("limit");
        }

        await page.PostAsync($"threads/{page.Thread}/exchanges/{first}/stop", new { });

        (await page.SayAsync("Hello", "m2")).Text.ShouldEndWith("Hello");
        (await page.GetExchangesAsync()).Count.ShouldBe(2);
        await app.StopAsync();
    }

    [Theory]
    [InlineData("0.2", 1, "Message 3: Tab two")]
    [InlineData("0.3", 2, "Message 2: Tab two")]
    public async Task A_history_replaces_the_last_exchange_only_with_the_new_defaults(string defaults, int exchanges, string answer)
    {
        await using var app = await StartAsync(("AgentNet:Defaults", defaults));
        var page = PageOf(app);
        var body = page.BodyOf("Hello");
        await page.PostAsync(AgUi, body);
        body["runId"] = "again";

        (await page.PostAsync(AgUi, body)).Body.ShouldContain("Message 1: ");

        (await page.GetExchangesAsync()).Count.ShouldBe(exchanges);
        await page.SayAsync("Tab one", "m2");
        body["messages"]!.AsArray().Add(MessageOf("user", "Tab two", ""));
        (await page.PostAsync(ChatPage.OpenAI, body)).Text.ShouldBe(answer);
        await app.StopAsync();
    }

    [Theory]
    [InlineData("0.2", 200, "Message 1: ")]
    [InlineData("0.3", 409, "Only the last message")]
    public async Task Regenerating_an_earlier_answer_replays_it_unless_the_new_defaults_refuse_that(
        string defaults, int status, string text)
    {
        await using var app = await StartAsync(("AgentNet:Defaults", defaults));
        var page = PageOf(app);
        await page.SayAsync("Hello");
        await page.SayAsync("Bye", "m2");
        var body = page.BodyOf("Hello");
        body["trigger"] = "regenerate-message";

        var repeated = await page.PostAsync(AiSdk, body);

        repeated.Status.ShouldBe(status);
        repeated.Body.ShouldContain(text);
        (await page.GetExchangesAsync()).Count.ShouldBe(2);
        await app.StopAsync();
    }

    [Theory]
    [InlineData("0.2", 1)]
    [InlineData("0.3", 2)]
    public async Task A_new_run_answers_a_stopped_message_again_only_with_the_new_defaults(string defaults, int exchanges)
    {
        await using var app = await StartAsync(("AgentNet:Defaults", defaults));
        var page = PageOf(app);
        var first = await page.SayUntilAsync("hold release", "begins");
        await page.PostAsync($"threads/{page.Thread}/exchanges/{first}/stop", new { });
        await Wait.UntilAsync(page.GetExchangesAsync, all => $"{all[0]!["state"]}" == "stopped");
        await File.WriteAllTextAsync(_folder["release"], "");

        await page.SayAsync("hold release", protocol: AgUi);

        (await page.GetExchangesAsync()).Count.ShouldBe(exchanges);
        await app.StopAsync();
    }

    [Fact]
    public async Task A_worker_is_refused_since_it_has_no_conversations()
    {
        await using var app = await StartAsync();
        using var worker = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        await worker.GetAsync("/v1/work?capability=yell&wait=0");

        await Wait.UntilAsync(() => (PageOf(app) with { Prefix = "/yell" }).SayAsync("hello"), refused => refused.Body.Contains("yell is a worker"));

        await app.StopAsync();
    }

    [Fact]
    public async Task A_key_that_speaks_for_people_keeps_the_users_of_Open_WebUI_apart()
    {
        await using var app = await StartAsync(("Gateway:Clients:webui:Key", "webui"), ("Gateway:Clients:webui:SpeaksForPeople", "true"));
        var page = PageOf(app) with { User = null, Headers = new() { ["Authorization"] = "Bearer webui", ["X-OpenWebUI-Chat-Id"] = "local:17" } };

        (await page.CallAsync(HttpMethod.Get, "openai/v1/models")).Refusal.ShouldBe("401 person-required");
        (await SayAsync("alice")).ShouldBe("Message 1: Hello");
        (await SayAsync("bob")).ShouldBe("Message 1: Hello");
        (await SayAsync("alice")).ShouldBe("Message 2: Hello");
        await app.StopAsync();

        async Task<string> SayAsync(string user)
        {
            var body = new { stream = true, messages = new[] { MessageOf("user", "Hello", "") } };
            var answer = await (page with { Headers = new(page.Headers) { ["X-OpenWebUI-User-Id"] = user } }).PostAsync(ChatPage.OpenAI, body);
            return answer.Text == "" ? $"{answer}" : answer.Text;
        }
    }

    [Fact]
    public async Task Wrong_arguments_are_refused_when_the_chat_is_mapped()
    {
        await using var without = TestHost.CreateWebBuilder(_folder.Path).Build();
        await using var app = GatewayNode.Create(_folder.Path, _ => { });

        Should.Throw<InvalidOperationException>(() => without.MapAgentChat("/chat", "support")).Message.ShouldContain("AddAgentNet");
        Should.Throw<ArgumentException>(() => app.MapAgentChat("/chat", "support@alice")).Message.ShouldContain("is a thread");
        Should.Throw<ArgumentException>(() => app.MapAgentChat("/chat", "support", chat => chat.AiSdkVersion = 5)).Message.ShouldContain("6 or 7");
    }

    private static ChatPage PageOf(WebApplication app) => new(app.Urls.First(), "/chat", "alice", "thread");

    private async Task<WebApplication> StartAsync(params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, settings);
        builder.UseProfile();
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(new DeskModel(_folder.Path).AddTo);
        var app = builder.Build();
        app.MapAgentNet("", AgentNetRoutes.Api);
        app.MapAgentChat("/chat", "support");
        app.MapAgentChat("/yell", "yell");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        return app;
    }
}
