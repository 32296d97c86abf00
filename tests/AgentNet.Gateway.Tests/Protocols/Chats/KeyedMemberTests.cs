using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>An agent is as safe as a keyed member of a team, or of a team inside a team, as it is alone.</summary>
[Collection(nameof(ChatApplication))]
public sealed class KeyedMemberTests(ChatApplication app)
{
    private readonly string _key = NewKey();

    public static TheoryData<string> Chats => ["/chat", "/team", "/outer"];

    private IEnumerable<string> Calls => app.Model.Calls.Where(call => call.Contains(_key));

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task Regenerating_repeats_no_completed_call(string chat)
    {
        var page = app.Open(chat);
        await page.SayAsync($"find {_key}");

        for (var count = 0; count < 2; count++) await RegenerateAsync(page, $"find {_key}");

        Calls.ShouldBe([$"find {_key}"]);
        $"{(await CallsOfAsync(page))[0]["result"]}".ShouldBe($"An earlier answer has done this, so it was not repeated. Its result: find {_key} done");
    }

    [Fact]
    public async Task Regenerating_repeats_no_call_of_an_agent_that_has_run_without_a_session()
    {
        var page = app.Open("/wrapped");
        await page.SayAsync($"find {_key}");
        (await CallsOfAsync(page)).ShouldBeEmpty();

        (await RegenerateAsync(page, $"find {_key}")).Text.ShouldEndWith($"once more.] find {_key} done");

        Calls.ShouldBe([$"find {_key}"]);
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task A_person_who_was_forgotten_has_no_earlier_calls(string chat)
    {
        var page = app.Open(chat);
        await page.SayAsync($"find {_key}");
        await RegenerateAsync(page, $"find {_key}");

        await app.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync(page.User!);

        (await page.GetExchangesAsync()).ShouldBeEmpty();
        (await page.SayAsync($"find {_key}")).Text.ShouldEndWith($"Result: find {_key} done");
        app.Model.Describe($"find {_key}").ShouldBe($"find {_key}|One moment.|find {_key} done");
        Calls.ShouldBe([$"find {_key}", $"find {_key}"]);
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task Trying_again_repeats_only_what_was_undone(string chat)
    {
        var page = app.Open(chat);
        (await page.SayAsync($"find+book+quit {_key}")).Body.ShouldContain("model-failed");

        await page.SayAsync($"find+book+quit {_key}");

        Calls.ShouldBe([$"find {_key}", $"book {_key}", $"undo book {_key} done", $"book {_key}"]);
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task A_call_between_two_approvals_is_not_repeated_although_the_team_has_slept_through_it(string chat)
    {
        var page = app.Open(chat);
        await page.SayAsync($"cancel+find+amend {_key}");
        await AnswerAsync(page, "cancel", new { answer = "yes" });
        await QuestionAsync(page, "Amend");

        await RegenerateAsync(page, $"cancel+find+amend {_key}");

        await QuestionAsync(page, "Amend");
        Calls.ShouldBe([$"cancel {_key}", $"find {_key}"]);
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task An_edited_call_shows_what_has_run_and_is_not_asked_again(string chat)
    {
        var page = app.Open(chat);
        await AmendAsync(page);

        var call = (await CallsOfAsync(page)).ShouldHaveSingleItem();
        $"{call["arguments"]!["order"]}|{call["proposed"]?["order"]}|{call["result"]}".ShouldBe($"half {_key}|{_key}|amend half {_key} done");
        (await RegenerateAsync(page, $"amend {_key}")).Text.ShouldEndWith($"once more.] amend half {_key} done");
        Calls.ShouldBe([$"amend half {_key}"]);
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task The_approval_of_another_call_says_that_the_function_has_run(string chat)
    {
        var page = app.Open(chat);
        await AmendAsync(page);

        await page.SayAsync($"amend other-{_key}");

        $"{(await QuestionAsync(page, "other"))["text"]}".ShouldStartWith("An earlier answer to this message has already run amend");
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task A_failed_answer_shows_all_its_calls(string chat)
    {
        var page = app.Open(chat);
        await page.SayAsync($"amend+find+quit {_key}");

        await AnswerAsync(page, "Amend", new { answer = "yes", arguments = new { order = "half" } });

        await UntilAsync(page, "failed");
        (await CallsOfAsync(page)).Select(Describe).ShouldBe(["amend half completed", $"find {_key} completed"]);
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task The_thread_and_the_next_answer_know_all_calls_of_an_answer_that_was_stopped_in_its_sleep(string chat)
    {
        var page = app.Open(chat);
        await page.SayAsync($"amend+find+book+cancel {_key}");
        await AnswerAsync(page, "Amend", new { answer = "yes", arguments = new { order = "half" } });
        await QuestionAsync(page, "cancel");

        await StopAsync(page);

        (await CallsOfAsync(page)).Take(3).Select(Describe).ShouldBe(["amend half completed", $"find {_key} completed", $"book {_key} undone"]);
        await page.SayAsync($"Well? {_key}", "m2");
        app.Model.Describe($"Well? {_key}").ShouldMatch($"amend half done.*find {_key} done.*undone afterwards.*It had no effect");
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task The_model_sees_each_call_of_a_replaced_or_stopped_answer_once(string chat)
    {
        var page = app.Open(chat);
        await page.SayAsync("Hello", "m0");
        await page.SayAsync($"find {_key}");
        await page.SayAsync($"count+cancel {_key}");
        await QuestionAsync(page, "cancel");
        await StopAsync(page);

        await page.SayAsync($"Well? {_key}", "m2");

        app.Model.Requests[$"Well? {_key}"].Messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>().Select(call => call.Name)
            .ShouldBe(["find", "count", "cancel"]);
    }

    [Theory]
    [MemberData(nameof(Chats))]
    public async Task A_question_is_never_shown_with_the_call_before_its_own(string chat)
    {
        var page = app.Open(chat);
        await page.SayAsync($"cancel+amend {_key}");
        (await NameOfCallAsync("cancel")).ShouldBe("cancel");

        await AnswerAsync(page, "cancel", new { answer = "yes" });

        (await NameOfCallAsync("Amend")).ShouldBeOneOf("amend", "no call");
        await AnswerAsync(page, "Amend", new { answer = "yes" });
        await UntilAsync(page, "completed");
        (await CallsOfAsync(page)).Select(Describe).ShouldBe([$"cancel {_key} completed", $"amend {_key} completed"]);

        async Task<string> NameOfCallAsync(string word) => (await QuestionAsync(page, word))["callId"] is { } id
            ? $"{(await CallsOfAsync(page)).Single(call => $"{call["id"]}" == $"{id}")["name"]}"
            : "no call";
    }

    private static string Describe(JsonNode call) => $"{call["name"]} {call["arguments"]!["order"]} {call["state"]}";

    private static Task UntilAsync(ChatPage page, string state) => Wait.UntilAsync(page.GetExchangesAsync, exchanges => $"{exchanges[^1]!["state"]}" == state);

    private static async Task StopAsync(ChatPage page)
    {
        await page.PostAsync($"threads/{page.Thread}/exchanges/{(await page.GetExchangesAsync())[^1]!["id"]}/stop", new { });
        await UntilAsync(page, "stopped");
    }

    private static Task<ChatResult> RegenerateAsync(ChatPage page, string text)
    {
        var body = page.BodyOf(text);
        body["trigger"] = "regenerate-message";
        return page.PostAsync(AiSdk, body);
    }

    private static async Task<List<JsonNode>> CallsOfAsync(ChatPage page) =>
        [.. (await page.GetExchangesAsync())[^1]!["steps"]!.AsArray().SelectMany(step => step!["calls"]!.AsArray()).OfType<JsonNode>()];

    private static async Task<JsonNode> QuestionAsync(ChatPage page, string word) => (await Wait.UntilAsync(
        async () => (await page.GetExchangesAsync())[^1]!["questions"]?.AsArray().FirstOrDefault(question => $"{question!["text"]}".Contains(word)),
        question => question is not null))!;

    /// <summary>Answers once the exchange sleeps, as it does while a person decides. A team then misses what its member does next.</summary>
    private async Task AnswerAsync(ChatPage page, string word, object answer)
    {
        var question = await QuestionAsync(page, word);
        var tasks = app.Services.GetRequiredService<TaskClient>();
        await Wait.UntilAsync(
            () => tasks.FindAsync(new FindTasks { States = { TaskState.Pending }, Limit = 1000 }),
            open => open.Any(task => task.AsleepSince > 0 && task.Request.Agent.Contains(page.Thread) && task.Request.ParentId == ""));
        (await page.PostAsync($"threads/{page.Thread}/questions/{question["id"]}", answer)).Status.ShouldBeLessThan(300);
    }

    private async Task AmendAsync(ChatPage page)
    {
        await page.SayAsync($"amend {_key}");
        await AnswerAsync(page, "Amend", new { answer = "yes", arguments = new { order = $"half {_key}" } });
        await UntilAsync(page, "completed");
    }
}
