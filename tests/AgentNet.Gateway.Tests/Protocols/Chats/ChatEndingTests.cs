using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>Answers and calls that do not end well, and what follows them.</summary>
[Collection(nameof(ChatApplication))]
public sealed class ChatEndingTests(ChatApplication app)
{
    private readonly string _key = NewKey();

    [Theory]
    [InlineData(AgUi, "\"isCutOff\":true")]
    [InlineData(AiSdk, "\"finishReason\":\"length\"")]
    [InlineData(ChatPage.OpenAI, "\"finish_reason\":\"length\"")]
    public async Task An_answer_at_its_length_limit_stays_and_can_be_continued(string protocol, string sign)
    {
        var page = app.Open();

        var cut = await page.SayAsync("ramble", protocol: protocol);
        var next = await page.SayAsync($"Continue {_key}", "m2", protocol);

        cut.Text.ShouldBe("Chapter one 😀 Chapter tw");
        cut.Body.ShouldContain(sign);
        next.Body.ShouldNotContain(sign);
        (await page.GetExchangesAsync()).Select(exchange => $"{exchange!["state"]} {exchange["isCutOff"]}").ShouldBe(["completed true", "completed "]);
        app.Model.Describe($"Continue {_key}").ShouldContain(cut.Text);
    }

    [Fact]
    public async Task An_OpenAI_request_that_ends_with_a_cut_off_answer_continues_it()
    {
        var page = app.Open();
        var body = page.BodyOf("ramble");
        body["messages"]!.AsArray().Add(MessageOf("assistant", (await page.PostAsync(ChatPage.OpenAI, body)).Text, "a1"));

        (await page.PostAsync(ChatPage.OpenAI, body)).Text.ShouldStartWith("Message 2: Continue");
        (await page.PostAsync(ChatPage.OpenAI, body)).Refusal.ShouldBe("422 invalid-message");
    }

    [Fact]
    public async Task A_failed_call_looks_so_in_the_stream_after_a_reload_and_to_the_model()
    {
        var page = app.Open();

        var aiSdk = await page.SayAsync("break 1");
        var agUi = await page.SayAsync($"count x{_key}", "m2", AgUi);

        $"{aiSdk.Event("tool-output-error")["errorText"]}".ShouldBe("Error: the function failed.");
        $"{agUi.Event("MESSAGES_SNAPSHOT")["messages"]!.AsArray()[^1]!["error"]}".ShouldMatch("do not fit its schema: .*order.*integer");
        (await StatesAsync(page)).ShouldBe(["failed output-error failed", "failed output-error failed"]);
        app.Model.Requests[$"count x{_key}"].Messages.SelectMany(message => message.Contents).OfType<FunctionResultContent>()
            .Select(result => result.Exception is not null).ShouldBe([true, true]);
    }

    [Fact]
    public async Task A_denied_call_looks_so_to_each_reader()
    {
        var page = app.Open();
        await page.SayAsync($"cancel {_key}");
        var exchange = (await page.GetExchangesAsync())[0]!;

        await page.PostAsync($"threads/{page.Thread}/questions/{exchange["questions"]![0]!["id"]}", new { answer = "no" });

        (await page.GetAsync($"/exchanges/{exchange["id"]}/stream?format=ai-sdk")).Body.ShouldContain("tool-output-denied");
        (await StatesAsync(page)).ShouldBe(["denied output-denied denied"]);
    }

    [Theory]
    [InlineData(AgUi, "/chat", "These calls were completed before: find.")]
    [InlineData(AiSdk, "/chat", "These calls were completed before: find.")]
    [InlineData(ChatPage.OpenAI, "/quiet", "A part of the work was completed before.")]
    public async Task A_failed_exchange_says_why_and_what_remains_of_it(string protocol, string chat, string effects)
    {
        var page = app.Open(chat);
        var reason = $"The assistant is not available at the moment. Try again later. {effects}";

        var failed = await page.SayAsync($"find+book+quit {_key}", protocol: protocol);
        await page.SayAsync($"Well? {_key}", "m2", protocol);

        failed.Body.ShouldContain(reason);
        failed.Body.Contains("This call was undone.").ShouldBe(chat == "/chat");
        (await page.GetAsync("?format=ai-sdk")).Body.ShouldContain(reason);
        $"{(await page.GetExchangesAsync())[0]!["error"]!["code"]}".ShouldBe("model-failed");
        (await StatesAsync(page)).ShouldBe(chat == "/chat" ? ["completed output-available ", "undone output-error undone"] : []);
        app.Model.Describe($"Well? {_key}").ShouldMatch($"find {_key} done.*undone afterwards");
    }

    [Fact]
    public async Task The_stream_of_a_team_shows_what_a_keyed_member_has_undone_after_its_failure()
    {
        var failed = await app.Open("/team").SayAsync($"find+book+quit {_key}");

        failed.Body.ShouldContain("This call was undone.");
        failed.Body.ShouldContain("These calls were completed before: find.");
    }

    [Fact]
    public async Task The_thread_and_the_next_answer_know_what_a_keyed_member_has_undone_after_a_stop()
    {
        var page = app.Open("/team");
        var id = $"{(await page.SayAsync($"find+book+refund {_key}")).Event("start")["messageId"]}";
        await Wait.UntilAsync(page.GetExchangesAsync, exchanges => exchanges[0]!["steps"]!.AsArray().Count == 3);
        await page.PostAsync($"threads/{page.Thread}/exchanges/{id}/stop", new { });
        await Wait.UntilAsync(page.GetExchangesAsync, exchanges => $"{exchanges[0]!["state"]}" == "stopped");

        await page.SayAsync($"Well? {_key}", "m2");

        app.Model.Describe($"Well? {_key}").ShouldMatch($"find {_key} done.*undone afterwards");
        (await StatesAsync(page)).Take(2).ShouldBe(["completed output-available ", "undone output-error undone"]);
    }

    [Fact]
    public async Task A_result_that_a_filter_blocks_is_left_out_of_later_requests()
    {
        var page = app.Open();

        (await page.SayAsync($"find+read {_key}")).Body.ShouldContain("Ask in other words");
        (await page.SayAsync($"Hello b{_key}", "m2")).Text.ShouldStartWith("Message 2");

        app.Model.CountFailures($"b{_key}").ShouldBe(0);
        app.Model.Describe($"Hello b{_key}").ShouldMatch($"find {_key} done.*a content filter has blocked it");
    }

    [Fact]
    public async Task A_finished_turn_that_the_server_refuses_is_found_and_the_others_stay()
    {
        var page = app.Open();
        await page.SayAsync("My name is Ada");
        await page.SayAsync("curse", "m2");

        for (var number = 1; number <= 3; number++) (await page.SayAsync($"Hello {number}{_key}", $"n{number}")).Text.ShouldEndWith(_key);

        Enumerable.Range(1, 3).Select(number => app.Model.CountFailures($"{number}{_key}")).ShouldBe([1, 1, 0]);
        app.Model.Describe($"Hello 3{_key}").ShouldMatch($"My name is Ada.*left out.*Hello 1{_key}.*Hello 2{_key}");
        (await page.GetAsync()).Body.ShouldContain(DeskModel.Blocked);
    }

    [Fact]
    public async Task A_message_that_is_blocked_itself_costs_no_memory()
    {
        var page = app.Open();
        await page.SayAsync("My name is Ada");

        (await page.SayAsync(DeskModel.Blocked, "m2")).Body.ShouldContain("model-refused");
        await page.SayAsync($"Hello {_key}", "m3");

        app.Model.Describe($"Hello {_key}").ShouldBe($"My name is Ada|Message 1: My name is Ada|Hello {_key}");
    }

    /// <summary>Returns the state of each call after a reload: in the thread, for the AI SDK, and for AG-UI.</summary>
    private static async Task<IEnumerable<string>> StatesAsync(ChatPage page)
    {
        var own = Items(await page.GetExchangesAsync(), "steps", "calls").Select(call => call["state"]);
        var aiSdk = Items([(await page.GetAsync("?format=ai-sdk")).Json], "messages", "parts").Where(part => part["toolCallId"] is not null);
        var agUi = Items([(await page.GetAsync("?format=ag-ui")).Json], "messages").Where(message => message["toolCallId"] is not null);
        return own.Zip(aiSdk, agUi).Select(call => $"{call.First} {call.Second["state"]} {call.Third["metadata"]?["state"]}");

        static IEnumerable<JsonNode> Items(IEnumerable<JsonNode?> nodes, params string[] path) =>
            path.Aggregate(nodes, (all, name) => all.SelectMany(node => node![name]!.AsArray())).OfType<JsonNode>();
    }
}
