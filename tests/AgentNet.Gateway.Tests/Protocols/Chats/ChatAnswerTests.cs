using System.Text.Json.Nodes;
using AgentNet.Gateway.Protocols.Chats;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(ChatApplication))]
[Trait("Suite", "Smoke")]
public sealed class ChatAnswerTests(ChatApplication app)
{
    public static TheoryData<string> Protocols => ChatInputTests.Protocols;

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Texts_of_exceptions_reach_neither_stream_nor_transcript(string protocol)
    {
        var page = app.Open();

        var failed = await page.SayAsync("fail", "m1", protocol);
        var broken = await page.SayAsync("break 1", "m2", protocol);

        failed.Body.ShouldContain("error", Case.Insensitive);
        broken.Text.ShouldContain("Result:");
        (failed.Body + broken.Body + (await page.GetAsync()).Body).ShouldNotContain("hunter2");
    }

    [Theory]
    [InlineData(AgUi, "MESSAGES_SNAPSHOT")]
    [InlineData(AiSdk, "reset-step")]
    [InlineData(ChatPage.OpenAI, "This answer was interrupted")]
    public async Task A_step_that_breaks_off_is_taken_back_or_marked(string protocol, string sign)
    {
        var page = app.Open();
        var key = NewKey();
        using var response = await page.SendAsync(HttpMethod.Post, protocol, page.BodyOf($"stumble {key}"));
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        while (!(await reader.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(1)))!.Contains("Half a sen")) continue;

        app.Release(key);

        var rest = new ChatResult(200, await reader.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1)), null);
        rest.Body.ShouldContain(sign);
        rest.Body.ShouldNotContain("Half a sen");
        rest.Text.Replace(AppendOnlyAnswer.Note, "").ShouldBe($"Message 1: stumble {key}");
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task Reasoning_and_calls_can_be_hidden_and_approvals_still_work(string protocol)
    {
        var page = app.Open("/quiet");
        var order = NewKey();

        var paused = await page.SayAsync($"find+cancel {order}", protocol: protocol);

        ChatResult[] views = [paused, await page.GetAsync(), await page.GetAsync("?format=ai-sdk"), await page.GetAsync("?format=ag-ui")];
        foreach (var body in views.Select(view => view.Body))
        {
            body.ShouldNotContain("I need a tool");
            body.ShouldNotContain($"find {order} done");
            body.ShouldNotContain("toolCallId");
        }

        var exchange = (await page.GetExchangesAsync())[0]!;
        (await page.PostAsync($"threads/{page.Thread}/questions/{exchange["questions"]![0]!["id"]}", new { answer = "yes" })).Status.ShouldBe(200);
        (await page.GetAsync($"/exchanges/{exchange["id"]}/stream?format=ag-ui")).Text.ShouldEndWith($"cancel {order} done");
    }

    [Fact]
    public async Task An_interrupt_that_is_cancelled_for_a_new_message_stays_open_and_an_answer_can_be_repeated()
    {
        var page = app.Open();
        var order = NewKey();
        var interrupt = InterruptOf(await page.SayAsync($"cancel {order}", protocol: AgUi));

        (await ResumeAsync(page, "Why?", "m2", interrupt, "cancelled")).Text.ShouldEndWith("Why?");
        app.Model.Calls.ShouldNotContain($"cancel {order}");

        (await ResumeAsync(page, "Why?", "m2", interrupt, "resolved")).Body.ShouldContain($"cancel {order} done");
        (await ResumeAsync(page, "Why?", "m2", interrupt, "resolved")).Body.ShouldContain($"cancel {order} done");
        app.Model.Calls.Count(call => call.EndsWith(order)).ShouldBe(1);
    }

    [Fact]
    public async Task An_interrupt_that_is_only_cancelled_stops_its_exchange()
    {
        var page = app.Open();
        var interrupt = InterruptOf(await page.SayAsync("cancel 1", protocol: AgUi));

        var run = await ResumeAsync(page, "cancel 1", "m1", interrupt, "cancelled");

        $"{run.Event("RUN_FINISHED")["outcome"]!["type"]}".ShouldBe("cancelled");
    }

    [Fact]
    public async Task A_run_ends_when_the_staff_must_decide_after_the_person()
    {
        var page = app.Open();
        var interrupt = InterruptOf(await page.SayAsync("cancel+refund 1", protocol: AgUi));

        var run = await ResumeAsync(page, "cancel+refund 1", "m1", interrupt, "resolved");

        $"{run.Event("TOOL_CALL_START")["toolCallName"]}".ShouldBe("refund");
        $"{run.Event("RUN_FINISHED")["result"]!["state"]}".ShouldBe("paused");
        $"{run.Event("RUN_FINISHED")["outcome"]!["type"]}".ShouldBe("success");
    }

    [Fact]
    public async Task An_OpenAI_client_approves_the_calls_of_one_step_one_after_the_other()
    {
        var page = app.Open();
        var order = NewKey();
        await page.SayAsync($"cancel&find&cancel {order}", protocol: ChatPage.OpenAI);

        (await page.SayAsync("no", protocol: ChatPage.OpenAI)).Text.ShouldEndWith("[Answer with yes or no.]");
        (await page.SayAsync("yes", protocol: ChatPage.OpenAI)).Text.ShouldBe($"Result: cancel {order} done");

        app.Model.Calls.Where(call => call.EndsWith(order)).ShouldBe([$"find {order}", $"cancel {order}"]);
    }

    [Fact]
    public async Task The_AI_SDK_gets_a_call_when_it_begins_or_when_the_answer_ends_without_it()
    {
        var page = app.Open();
        var paused = await page.SayAsync("cancel&find 1");
        var exchange = $"{paused.Event("start")["messageId"]}";
        CallsOf(paused).ShouldBe(["input-available 1", "approval-request 1"]);
        (await page.GetAsync("?format=ai-sdk")).Body.ShouldNotContain($"{exchange}-1-2");

        await page.PostAsync($"threads/{page.Thread}/exchanges/{exchange}/stop", new { });

        CallsOf(await page.GetAsync($"/exchanges/{exchange}/stream?format=ai-sdk"))
            .ShouldBe(["input-available 1", "output-error 1", "input-available 2", "output-error 2"]);
        (await page.GetAsync("?format=ai-sdk")).Body.ShouldContain($"{exchange}-1-2");

        static IEnumerable<string> CallsOf(ChatResult result) =>
            result.Events.Where(one => one["toolCallId"] is not null).Select(one => $"{$"{one["type"]}"["tool-".Length..]} {$"{one["toolCallId"]}"[^1]}");
    }

    [Fact]
    public async Task An_OpenAI_client_approves_only_the_question_that_it_has_shown_last()
    {
        var page = app.Open();
        var order = NewKey();
        await page.SayAsync($"cancel {order}", protocol: ChatPage.OpenAI);

        var repeated = await (page with { Headers = new() { ["X-Stainless-Retry-Count"] = "1" } }).SayAsync("yes", protocol: ChatPage.OpenAI);
        var body = page.BodyOf("yes");
        body["messages"]!.AsArray().Insert(0, MessageOf("assistant", "May I do something else?", ""));
        var regenerated = await page.PostAsync(ChatPage.OpenAI, body);
        await page.SayAsync("Why?", protocol: ChatPage.OpenAI);
        var later = await page.PostAsync(ChatPage.OpenAI, body);

        repeated.Text.ShouldEndWith("[Answer with yes or no.]");
        regenerated.Text.ShouldEndWith("[Answer with yes or no.]");
        later.Text.ShouldContain(": yes\n\n[This question is still open:]");
        app.Model.Calls.ShouldNotContain($"cancel {order}");
    }

    [Fact]
    public async Task An_OpenAI_client_without_ids_joins_the_same_text_only_while_it_is_answered()
    {
        var page = app.Open();
        var key = NewKey();
        await page.SayUntilAsync($"hold {key}", "begins");
        using var repeated = await page.SendAsync(HttpMethod.Post, ChatPage.OpenAI, page.BodyOf($"hold {key}"));

        app.Release(key);

        (await ChatResult.ReadAsync(repeated)).Body.ShouldContain("reasoning_content");
        (await page.GetExchangesAsync()).Count.ShouldBe(1);
        await page.SayAsync($"hold {key}", protocol: ChatPage.OpenAI);
        (await page.GetExchangesAsync()).Count.ShouldBe(2);
        (await page.SayAsync("draw", protocol: ChatPage.OpenAI)).Text.ShouldStartWith($"![drawing.svg](/chat/threads/{page.Thread}/files/");
    }

    [Theory]
    [InlineData(AgUi, true)]
    [InlineData(AiSdk, false)]
    [InlineData(ChatPage.OpenAI, true)]
    public async Task A_message_that_steers_shows_the_answer_unless_the_first_stream_does(string protocol, bool isShown)
    {
        var page = app.Open("/steered");
        var key = NewKey();
        await page.SayUntilAsync($"hold+find {key}", "begins");
        using var second = await page.SendAsync(HttpMethod.Post, protocol, page.BodyOf("In red", "m2"));

        app.Release(key);

        (await ChatResult.ReadAsync(second)).Text.Contains("Message 2: In red").ShouldBe(isShown);
    }

    [Fact]
    public async Task An_agent_without_a_model_can_be_named_by_its_capability()
    {
        var page = app.Open("/shops/17/clerk");

        var question = (await page.SayAsync("Close the account?")).Event("data-question")["data"]!;
        var answered = await page.PostAsync($"threads/{page.Thread}/questions/{question["id"]}", new { answer = "no" });

        $"{question["text"]}".ShouldBe("Close the account?");
        (await page.GetAsync($"/exchanges/{answered.Json["exchange"]}/stream?format=ai-sdk")).Text.ShouldBe("Not done.");
    }

    private static string InterruptOf(ChatResult run) => $"{run.Event("RUN_FINISHED")["outcome"]!["interrupts"]![0]!["id"]}";

    private static Task<ChatResult> ResumeAsync(ChatPage page, string text, string messageId, string interruptId, string status)
    {
        var body = page.BodyOf(text, messageId);
        body["resume"] = new JsonArray(
            new JsonObject { ["interruptId"] = interruptId, ["status"] = status, ["payload"] = new JsonObject { ["approved"] = true } });
        return page.PostAsync(AgUi, body);
    }
}
