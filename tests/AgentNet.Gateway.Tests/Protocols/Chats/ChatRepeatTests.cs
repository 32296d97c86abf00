using System.Text.Json.Nodes;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>Trying again, regenerating and editing. The requests to OpenAI's route have the headers of Open WebUI, unless a test says otherwise.</summary>
[Collection(nameof(ChatApplication))]
public sealed class ChatRepeatTests(ChatApplication app)
{
    private readonly ChatPage _page = app.Open();
    private readonly string _key = NewKey();

    public static TheoryData<string> Protocols => ChatInputTests.Protocols;

    private IEnumerable<string> Calls => app.Model.Calls.Where(call => call.Contains(_key));

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task A_failed_message_that_is_sent_again_is_tried_again_without_its_finished_calls(string protocol)
    {
        (await SendAsync(protocol, $"find+quit {_key}")).Body.ShouldContain("model-failed");

        (await SendAsync(protocol, $"find+quit {_key}")).Text.ShouldEndWith($"Call it again only if it must run once more.] find {_key} done");

        Calls.ShouldBe([$"find {_key}"]);
        (await ShapeAsync()).ShouldBe(["failed replaced", "completed"]);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task A_regenerated_answer_leaves_the_page_and_the_model_any_number_of_times(string protocol)
    {
        await SendAsync(protocol, "Hello", "m0");
        await _page.SayAsync($"Again {_key}");

        for (var count = 0; count < 3; count++) (await SendAsync(protocol, $"Again {_key}", regenerates: true)).Text.ShouldBe($"Message 2: Again {_key}");
        await _page.SayAsync($"Bye {_key}", "m2");

        app.Model.Describe($"Bye {_key}").ShouldBe($"Hello|Message 1: Hello|Again {_key}|Message 2: Again {_key}|Bye {_key}");
        (await ShapeAsync()).ShouldBe(["completed", "completed replaced", "completed replaced", "completed replaced", "completed", "completed"]);
        (await _page.GetAsync("?format=ai-sdk")).Json["messages"]!.AsArray().Where(one => $"{one!["role"]}" == "user").Select(one => $"{one!["id"]}")
            .ShouldBe(["m0", "m1", "m2"]);
        (await SendAsync(protocol, $"Again {_key}", regenerates: true)).Refusal.ShouldBe("409 not-last-message");
        (await SendAsync(protocol, "Other words")).Refusal.ShouldBe("409 duplicate-id");
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task An_edit_takes_the_old_words_from_the_model_and_leaves_it_the_calls(string protocol)
    {
        await SendAsync(protocol, $"find for Ada {_key}");

        await SendAsync(protocol, $"For Bob {_key}");

        app.Model.Describe($"For Bob {_key}").ShouldMatch(
            $@"^\[The person has withdrawn[^|]*\|find {_key} done\|\[This answer was discarded[^|]*\|For Bob {_key}$");
        (await ShapeAsync()).ShouldBe(["completed replaced", "completed"]);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public async Task An_edit_withdraws_the_open_approval(string protocol)
    {
        await SendAsync(protocol, $"cancel 500{_key}");
        var question = (await _page.GetExchangesAsync())[0]!["questions"]![0]!["id"];

        await SendAsync(protocol, $"cancel 50{_key}");

        (await _page.PostAsync($"threads/{_page.Thread}/questions/{question}", new { answer = "yes" })).Status.ShouldBe(409);
        (await ShapeAsync()).ShouldBe(["stopped replaced", "paused"]);
        app.Model.Describe($"cancel 50{_key}").ShouldBe($"cancel 50{_key}");
        Calls.ShouldBeEmpty();
    }

    [Fact]
    public async Task An_approved_call_is_neither_asked_nor_run_again_by_later_regenerations()
    {
        await _page.SayAsync($"cancel {_key}");
        var exchange = (await _page.GetExchangesAsync())[0]!;
        await _page.PostAsync($"threads/{_page.Thread}/questions/{exchange["questions"]![0]!["id"]}", new { answer = "yes" });
        await _page.GetAsync($"/exchanges/{exchange["id"]}/stream?format=ai-sdk");

        for (var count = 0; count < 2; count++) (await SendAsync(AiSdk, $"cancel {_key}", regenerates: true)).Text.ShouldEndWith($"] cancel {_key} done");

        Calls.ShouldBe([$"cancel {_key}"]);
    }

    [Fact]
    public async Task Two_tabs_and_a_resend_make_one_new_answer()
    {
        var body = _page.BodyOf("Hello");
        body["messageId"] = $"{(await _page.PostAsync(AiSdk, body)).Event("start")["messageId"]}";
        body["trigger"] = "regenerate-message";

        ChatResult[] answers = [.. await Task.WhenAll(_page.PostAsync(AiSdk, body), _page.PostAsync(AiSdk, body)), await _page.PostAsync(AiSdk, body)];

        answers.Select(answer => $"{answer.Event("start")["messageId"]} {answer.Text}").Distinct().ShouldHaveSingleItem().ShouldEndWith("Message 1: Hello");
        (await ShapeAsync()).ShouldBe(["completed replaced", "completed"]);
    }

    [Fact]
    public async Task A_request_with_an_idempotency_key_joins_although_its_run_has_a_new_id()
    {
        var page = _page with { Headers = new() { ["Idempotency-Key"] = _key } };
        var body = page.BodyOf($"book+cancel {_key}");
        await page.PostAsync(AgUi, body);
        body["runId"] = NewKey();

        await page.PostAsync(AgUi, body);

        (await ShapeAsync()).ShouldBe(["paused"]);
        Calls.ShouldBe([$"book {_key}"]);
    }

    [Fact]
    public async Task Another_tab_never_reads_a_completed_exchange_without_its_answer()
    {
        for (var count = 0; count < 40; count++)
        {
            var page = app.Open();
            var saying = page.SayAsync("Hello");
            await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
            {
                while (!saying.IsCompleted)
                {
                    var read = await page.GetAsync();
                    if (read.Status == 200 && read.Json["exchanges"]!.AsArray() is [{ } exchange] && $"{exchange["state"]}" == "completed")
                        exchange["steps"]!.AsArray().ShouldNotBeEmpty();
                }
            }));
            (await saying).Text.ShouldBe("Message 1: Hello");
        }
    }

    [Fact]
    public async Task A_tab_that_has_missed_an_edit_does_not_take_it_back_by_regenerating()
    {
        var body = _page.BodyOf("Hello");
        body["messageId"] = $"{(await _page.PostAsync(AiSdk, body)).Event("start")["messageId"]}";
        body["trigger"] = "regenerate-message";
        await _page.SayAsync("Edited");

        (await _page.PostAsync(AiSdk, body)).Text.ShouldBe("Message 1: Edited");

        (await ShapeAsync()).ShouldBe(["completed replaced", "completed"]);
    }

    [Fact]
    public async Task An_edit_undoes_the_work_of_an_open_answer_before_the_new_one_does_it_again()
    {
        await _page.SayAsync($"book+cancel {_key}");

        await _page.SayAsync($"book {_key}");

        Calls.ShouldBe([$"book {_key}", $"undo book {_key} done", $"book {_key}"]);
    }

    [Theory]
    [InlineData(AgUi)]
    [InlineData(AiSdk)]
    public async Task A_message_with_a_new_id_replaces_only_the_exchange_that_it_names(string protocol)
    {
        await _page.SayAsync("From another tab");
        (await SendAsync(protocol, "Second", "m2")).Text.ShouldBe("Message 2: Second");
        var body = _page.BodyOf("Edited", "m3");
        body["replaces"] = $"{(await _page.GetExchangesAsync())[1]!["id"]}";
        body["forwardedProps"] = new JsonObject { ["replaces"] = body["replaces"]!.DeepClone() };

        (await _page.PostAsync(protocol, body)).Text.ShouldBe("Message 2: Edited");
        (await _page.PostAsync(protocol, body)).Text.ShouldBe("Message 2: Edited");

        (await ShapeAsync()).ShouldBe(["completed", "completed replaced", "completed"]);
        var token = (await _page.GetAsync("?pageSize=1")).Json["nextPageToken"];
        (await _page.GetAsync($"?pageSize=1&pageToken={token}&format=ag-ui")).Json["messages"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task An_OpenAI_client_without_ids_regenerates_and_edits_by_its_history()
    {
        await SayAsync("I do not know");
        await SayAsync("I do not know", $"cancel {_key}");
        await SayAsync("I do not know", $"cancel {_key}", "no");

        (await SayAsync("I do not know", $"cancel {_key}", "no", "Three")).ShouldBe("Message 3: Three");
        (await SayAsync("I do not know", $"cancel {_key}", "no", "Three")).ShouldBe("Message 3: Three");
        (await SayAsync("I do not know", $"cancel {_key}", "no", "Drei")).ShouldBe("Message 3: Drei");
        (await SayAsync("Only the new message")).ShouldStartWith("Message 4");

        (await ShapeAsync()).ShouldBe(["completed", "completed", "completed replaced", "completed replaced", "completed", "completed"]);

        async Task<string> SayAsync(params string[] texts)
        {
            var body = _page.BodyOf("");
            body["messages"] = new JsonArray([.. texts.Select(text => MessageOf("user", text, ""))]);
            return (await _page.PostAsync(ChatPage.OpenAI, body)).Text;
        }
    }

    [Fact]
    public async Task The_files_of_a_message_are_kept_although_a_reloaded_page_has_only_links()
    {
        await _page.PostAsync(AiSdk, _page.BodyWithFile(AiSdk, "data:image/png;base64,iVBORw0KGgo="));
        var body = _page.BodyWithFile(AiSdk, $"{(await _page.GetExchangesAsync())[0]!["message"]!["files"]![0]!["url"]}");
        body["trigger"] = "regenerate-message";

        (await _page.PostAsync(AiSdk, body)).Text.ShouldBe("Message 1:  [image/png, 8 bytes]");

        body["messages"]![0]!["parts"]!.AsArray().Add(new JsonObject { ["type"] = "text", ["text"] = "Look" });
        (await _page.PostAsync(AiSdk, body)).Text.ShouldBe("Message 1: Look [image/png, 8 bytes]");
    }

    [Fact]
    public async Task The_answer_of_an_agent_without_a_model_is_not_replaced()
    {
        var page = app.Open("/shops/17/clerk");
        var body = page.BodyOf("Close the account?");
        await page.PostAsync(AiSdk, body);
        body["trigger"] = "regenerate-message";

        await page.PostAsync(AiSdk, body);

        (await page.SayAsync("Keep the account?")).Refusal.ShouldBe("409 duplicate-id");
        (await page.GetExchangesAsync()).Select(exchange => $"{exchange!["state"]}").ShouldBe(["paused"]);
    }

    private Task<ChatResult> SendAsync(string protocol, string text, string id = "m1", bool regenerates = false)
    {
        var body = _page.BodyOf(text, id);
        body["runId"] = NewKey();
        body["trigger"] = regenerates ? "regenerate-message" : "submit-message";
        return (_page with { Headers = new() { ["X-OpenWebUI-Chat-Id"] = _page.Thread, ["X-Message-Id"] = id } }).PostAsync(protocol, body);
    }

    private async Task<IEnumerable<string>> ShapeAsync() =>
        (await _page.GetExchangesAsync()).Select(exchange => $"{exchange!["state"]}{(exchange["replacedBy"] is null ? "" : " replaced")}");
}
