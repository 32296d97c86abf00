using System.Text.Json.Nodes;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(ChatApplication))]
public sealed class ChatAccessTests(ChatApplication app)
{
    [Theory]
    [InlineData("person")]
    [InlineData("thread")]
    [InlineData("agent")]
    public async Task The_ids_of_another_show_nothing_and_change_nothing(string other)
    {
        var owner = app.Open();
        var order = NewKey();
        await owner.PostAsync(AiSdk, owner.BodyWithFile(AiSdk, "data:image/png;base64,AQID"));
        await owner.SayAsync($"cancel {order}", "m2");
        var before = await owner.GetExchangesAsync();
        var file = $"{before[0]!["message"]!["files"]![0]!["url"]}".Split('/')[^1];
        var exchange = $"{before[1]!["id"]}";
        var question = $"{before[1]!["questions"]![0]!["id"]}";
        var page = other switch
        {
            "person" => owner with { User = NewKey() },
            "thread" => owner with { Thread = "other" },
            _ => owner with { Prefix = "/steered" },
        };

        (await page.GetExchangesAsync()).ShouldBeEmpty();
        (await page.CallAsync(HttpMethod.Get, $"ai-sdk/{page.Thread}/stream")).Status.ShouldBe(204);
        (await page.GetAsync($"/files/{file}")).Refusal.ShouldBe("404 unknown-file");
        if (other != "thread") (await page.CallAsync(HttpMethod.Get, "threads")).Body.ShouldNotContain(owner.Thread);
        ChatResult[] refused =
        [
            await page.GetAsync($"/exchanges/{exchange}"),
            await page.GetAsync($"/exchanges/{exchange}/stream?format=ag-ui"),
            await page.PostAsync($"threads/{page.Thread}/exchanges/{exchange}/stop", new { }),
            await page.PostAsync($"threads/{page.Thread}/questions/{question}", new { answer = "yes" }),
            await page.PostAsync(AgUi, new { threadId = page.Thread, runId = "run", forwardedProps = new { exchange } }),
            await page.PostAsync(AgUi, ResumeOf(page, question, "cancelled")),
            await page.PostAsync(AgUi, ResumeOf(page, question, "resolved")),
            await page.PostAsync(AiSdk, ApprovalOf(page, exchange, question)),
        ];
        refused.Select(result => result.Refusal).ShouldAllBe(refusal => refusal == "404 unknown-exchange");
        (await page.SayAsync("yes", "m2", ChatPage.OpenAI)).Text.ShouldBe("Message 1: yes");
        (await page.SayAsync("Mine", "m2")).Text.ShouldBe("Message 2: Mine");
        (await page.CallAsync(HttpMethod.Delete, $"threads/{page.Thread}")).Status.ShouldBe(204);

        JsonNode.DeepEquals(await owner.GetExchangesAsync(), before).ShouldBeTrue();
        app.Model.Calls.ShouldNotContain($"cancel {order}");
    }

    [Fact]
    public async Task A_person_neither_sees_nor_answers_a_question_for_the_staff()
    {
        var page = app.Open();
        var order = NewKey();
        var paused = await page.SayAsync($"refund {order}");
        var exchange = $"{paused.Event("start")["messageId"]}";
        var inbox = app.Services.GetRequiredService<InboxClient>();
        var question = (await inbox.GetAsync()).Single(open => open.Text.Contains(order)).Id;

        (await page.PostAsync($"threads/{page.Thread}/questions/{question}", new { answer = "yes" })).Status.ShouldBeOneOf(403, 404);
        (await page.PostAsync(AiSdk, ApprovalOf(page, exchange, question))).Status.ShouldBeOneOf(403, 404);
        await page.SayAsync("yes", protocol: ChatPage.OpenAI);

        (paused.Body + (await page.GetAsync()).Body).ShouldNotContain(question);
        (await inbox.GetAsync()).ShouldContain(open => open.Id == question);
    }

    [Theory]
    [InlineData(AgUi)]
    [InlineData(AiSdk)]
    [InlineData(ChatPage.OpenAI)]
    public async Task A_request_without_a_person_is_refused_even_without_a_policy(string protocol)
    {
        (await (app.Open() with { User = null }).SayAsync("Hello", protocol: protocol)).Status.ShouldBe(401);
        (await (app.Open("/open") with { User = null }).SayAsync("Hello", protocol: protocol)).Status.ShouldBe(401);
    }

    [Fact]
    public async Task A_token_fixes_the_agent_its_tools_and_its_budget()
    {
        var owner = app.Open("/budget");
        var text = NewKey();
        var page = await WithTokenAsync(owner, new PersonTokenOptions { Only = ["find"], Budget = new BudgetLimits { Tokens = 40_000 } });

        var exchange = $"{(await page.SayAsync(text)).Event("start")["messageId"]}";

        app.Model.Requests[text].Options!.Tools!.Select(tool => tool.Name).ShouldBe(["find"]);
        (await (page with { Prefix = "/steered" }).SayAsync("Hello")).Refusal.ShouldBe("403 not-allowed");
        (await (page with { Prefix = "/steered" }).GetAsync()).Refusal.ShouldBe("403 not-allowed");
        (await (page with { Prefix = "/chat" }).SayAsync("Hello")).Status.ShouldBe(401);
        (await owner.GetExchangesAsync()).Count.ShouldBe(1);
        using var person = CurrentPerson.Use(owner.User!);
        (await app.Services.GetRequiredService<TaskClient>().GetAsync(exchange)).Request.Budget.Tokens.ShouldBe(40_000);
    }

    [Fact]
    public async Task An_expired_token_changes_nothing()
    {
        var owner = app.Open("/open");
        var page = await WithTokenAsync(owner, new PersonTokenOptions { Lifetime = TimeSpan.FromSeconds(1) });
        await Wait.UntilAsync(() => page.GetAsync(), transcript => transcript.Status == 401);

        foreach (var protocol in (string[])[AgUi, AiSdk, ChatPage.OpenAI])
            (await page.SayAsync("Hello", protocol: protocol)).Refusal.ShouldBe("401 token-expired");

        (await owner.GetExchangesAsync()).ShouldBeEmpty();
    }

    private static object ResumeOf(ChatPage page, string interruptId, string status) =>
        new { threadId = page.Thread, runId = "run", resume = new[] { new { interruptId, status, payload = true } } };

    private static object ApprovalOf(ChatPage page, string exchange, string question)
    {
        object[] parts = [new { state = "approval-responded", approval = new { id = question, approved = true } }];
        return new { id = page.Thread, messages = new[] { new { id = exchange, role = "assistant", parts } } };
    }

    private async Task<ChatPage> WithTokenAsync(ChatPage page, PersonTokenOptions options)
    {
        var token = await app.Services.GetRequiredService<PersonTokens>().CreateAsync(page.User!, "support", options);
        return page with { User = null, Headers = new() { ["Authorization"] = $"Bearer {token.Token}" } };
    }
}
