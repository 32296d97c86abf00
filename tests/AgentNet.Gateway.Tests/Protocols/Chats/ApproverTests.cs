using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Audit;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>The routes of MapAgentInbox, and what the requester learns. Each test has a tenant of its own.</summary>
public sealed class ApproverTests(InboxApplication app) : IClassFixture<InboxApplication>
{
    private const string Picture = "data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

    private readonly string _tenant = NewKey();

    private ChatPage Sam => Open("/inbox", "sam/staff");

    [Theory]
    [InlineData("/support")]
    [InlineData("/team")]
    public async Task An_approver_sees_who_asks_the_call_and_the_words_before_it(string chat)
    {
        var ada = Open(chat, "ada");
        foreach (var text in (string[])["too early", "hello", "find 1"]) await ada.SayAsync(text, NewKey());
        await ada.SayAsync("refund 17", NewKey());
        await ada.SayAsync("too late", NewKey());

        var listed = await FindQuestionAsync();
        var details = await GetAsync(Sam, $"questions/{listed["id"]}");

        ($"{listed["person"]}", $"{listed["personName"]}", $"{listed["agent"]}").ShouldBe(("ada", "ADA", "support"));
        details.Json["call"]!.ToJsonString().ShouldBe("""{"name":"refund","arguments":{"order":"17"},"approvers":["role:staff"]}""");
        details.Json["exchanges"]!.AsArray().Select(one => $"{one!["message"]!["text"]}").ShouldBe(["hello", "find 1", "refund 17"]);
        details.Json["exchanges"]![2]!["answers"]!.ToJsonString().ShouldBe("""["One moment."]""");
        foreach (var hidden in (string[])["too early", "too late", "I need a tool", "\"find\""]) details.Body.ShouldNotContain(hidden);
    }

    [Theory]
    [InlineData(null, "bob")]
    [InlineData(null, "bob/manager")]
    [InlineData(null, "ada/staff")]
    [InlineData("other", "sam/staff")]
    public async Task Only_a_person_who_may_answer_reaches_a_question(string? tenant, string user)
    {
        var ada = Open("/support", "ada");
        await ada.PostAsync(AiSdk, ada.BodyWithFile(AiSdk, Picture));
        await ada.SayAsync("refund 17", "m2");
        var id = $"{(await FindQuestionAsync())["id"]}";
        var file = $"{(await GetAsync(Sam, $"questions/{id}")).Json["exchanges"]![0]!["message"]!["files"]![0]!["url"]}";
        var other = app.Open("/inbox", $"{tenant ?? _tenant}/{user}");

        (await GetAsync(other, "questions")).Json["questions"]!.AsArray().ShouldBeEmpty();
        foreach (var path in (string[])[$"questions/{id}", $"questions/{_tenant}~{id}", file])
            (await GetAsync(other, path)).Refusal.ShouldBe("404 unknown-task");
        (await other.PostAsync($"questions/{id}", new { answer = "yes" })).Refusal.ShouldBe("404 unknown-task");
        (await GetAsync(Sam, file)).Status.ShouldBe(200);

        await Sam.PostAsync($"questions/{id}", new { answer = "no" });
        (await GetAsync(Sam, file)).Status.ShouldBe(404);
        (await GetAsync(Sam, $"questions/{id}")).Status.ShouldBe(404);
    }

    [Fact]
    public async Task The_audit_log_has_the_hash_of_the_approver()
    {
        await Open("/support", "ada").SayAsync("refund 17", "m1");
        var id = $"{(await FindQuestionAsync())["id"]}";

        await Sam.PostAsync($"questions/{id}", new { answer = "yes" });

        var rows = JsonSerializer.Serialize(await app.Services.GetRequiredService<AuditLog>().FindAsync(new FindAudit { Target = id }));
        rows.ShouldContain("inbox.answer");
        rows.ShouldMatch("\"Client\":\"p[0-9a-f]{24}\"");
    }

    [Fact]
    public async Task An_inbox_without_the_thread_serves_none_of_its_files()
    {
        var ada = Open("/support", "ada");
        await ada.PostAsync(AiSdk, ada.BodyWithFile(AiSdk, Picture));
        await ada.SayAsync("refund 17", "m2");
        var path = $"questions/{(await FindQuestionAsync())["id"]}";
        var file = $"{(await GetAsync(Sam, path)).Json["exchanges"]![0]!["message"]!["files"]![0]!["url"]}";
        var sam = Open("/private", "sam/staff");

        (await GetAsync(sam, path)).Json["exchanges"]!.AsArray().ShouldBeEmpty();
        (await GetAsync(sam, file)).Refusal.ShouldBe("404 unknown-file");
    }

    [Fact]
    public async Task The_calls_that_a_chat_hides_are_shown_only_on_request()
    {
        await Open("/discreet", "ada").SayAsync("refund 17");
        var path = $"questions/{(await FindQuestionAsync())["id"]}";

        (await GetAsync(Sam, path)).Json["call"].ShouldBeNull();
        $"{(await GetAsync(Open("/private", "sam/staff"), path)).Json["call"]!["name"]}".ShouldBe("refund");
    }

    [Fact]
    public async Task A_persons_own_question_shows_no_more_than_their_chat()
    {
        await Open("/discreet", "ada").SayAsync("cancel 17");
        var ada = Open("/private", "ada");

        var details = await GetAsync(ada, $"questions/{(await FindQuestionAsync(ada))["id"]}");

        details.Status.ShouldBe(200);
        details.Json["call"].ShouldBeNull();
    }

    [Fact]
    public async Task A_refused_edit_has_a_reason_and_only_the_first_answer_counts()
    {
        var ada = Open("/buyer", "ada");
        await ada.SayAsync("amend 500");
        var path = $"questions/{(await FindQuestionAsync())["id"]}";

        var refused = await Sam.PostAsync(path, new { answer = "yes", arguments = new { order = "5" } });
        var given = await Sam.PostAsync($"{path}?wait=2", new { answer = "yes", arguments = new { order = "250" }, by = "the boss" });
        var late = await Open("/inbox", "sue/staff").PostAsync(path, new { answer = "no" });

        (refused.ErrorHeader, late.ErrorHeader).ShouldBe(("invalid-answer", "question-closed"));
        $"{refused.Json["detail"]}".ShouldContain("order");
        $"{given.Json["by"]}".ShouldBe("sam");
        await Wait.UntilAsync(async () => (await ada.GetAsync()).Body, body => body.Contains("250 amended"));
    }

    [Fact]
    public async Task A_stranger_and_the_page_of_another_site_are_refused()
    {
        await Open("/support", "ada").SayAsync("refund 17");
        var path = $"questions/{(await FindQuestionAsync())["id"]}";
        var forged = Sam with { Headers = new() { ["Sec-Fetch-Site"] = "cross-site" } };

        (await forged.PostAsync(path, new { answer = "yes" })).Refusal.ShouldBe("403 origin-refused");
        (await GetAsync(app.Open("/inbox", user: null), "questions")).Refusal.ShouldBe("401 person-required");
        (await GetAsync(app.Open("/inbox", user: null), "component/agent-inbox.js")).Status.ShouldBe(200);
        (await GetAsync(Sam, path)).Status.ShouldBe(200);
    }

    [Fact]
    public async Task A_waiting_page_returns_when_a_question_is_asked_or_answered()
    {
        var empty = await GetAsync(Sam, "questions");
        var waiting = WaitAsync(empty);
        await Open("/support", "bob").SayAsync("cancel 1");
        await app.Open("/support", "other/bob").SayAsync("find 2");
        waiting.IsCompleted.ShouldBeFalse();

        await Open("/team", "ada").SayAsync("refund 17");
        var asked = await waiting;
        waiting = WaitAsync(asked);
        await Open("/support", "bob").SayAsync("hello");
        await Open("/inbox", "sue/staff").PostAsync($"questions/{asked.Json["questions"]![0]!["id"]}", new { answer = "no" });

        (await waiting).Body.ShouldBe(empty.Body);
    }

    [Fact]
    public async Task A_waiting_page_returns_when_a_question_expires()
    {
        var waiting = WaitAsync(await GetAsync(Sam, "questions"));
        await Open("/hasty", "ada").SayAsync("How many?");
        var asked = await waiting;

        asked.Json["questions"]![0]!["answerUntil"].ShouldNotBeNull();
        (await WaitAsync(asked)).Json["questions"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task A_long_inbox_has_pages()
    {
        using (Tenant.UseOrAll(_tenant))
        {
            var tasks = app.Services.GetRequiredService<TaskClient>();
            await tasks.SubmitAsync([.. Enumerable.Range(1, 26).Select(number => new TaskRequest
            {
                Capability = Question.Capability, Addressee = "role:staff", Input = Payload.FromObject(new Question($"Number {number}?")),
            })]);
        }

        var first = await GetAsync(Sam, "questions");
        var second = await GetAsync(Sam, $"questions?pageToken={first.Json["nextPageToken"]}");

        first.Json["questions"]!.AsArray().Count.ShouldBe(25);
        $"{second.Json["questions"]!.AsArray().ShouldHaveSingleItem()!["text"]}".ShouldBe("Number 26?");
        second.Json["nextPageToken"].ShouldBeNull();
        (await GetAsync(Sam, "questions?wait=true")).ErrorHeader.ShouldBe("invalid-query");
    }

    [Theory]
    [InlineData("/support")]
    [InlineData("/team")]
    public async Task The_requester_learns_who_decides_and_which_thread_waits(string chat)
    {
        var (waits, other) = (Open(chat, "ada"), Open(chat, "ada"));
        await other.SayAsync("hello");
        await waits.SayAsync("refund 17");
        var question = await FindQuestionAsync();

        (await waits.GetExchangesAsync())[0]!["waitsForRoles"]!.ToJsonString().ShouldBe("""["staff"]""");
        (await FindWaitingAsync()).ShouldBe([waits.Thread]);

        await Sam.PostAsync($"questions/{question["id"]}", new { answer = "no" });
        await Wait.UntilAsync(FindWaitingAsync, threads => threads.Count == 0);

        async Task<List<string>> FindWaitingAsync() =>
            [.. (await GetAsync(other, "threads")).Json["threads"]!.AsArray().Where(one => one!["isWaiting"] is not null).Select(one => $"{one!["id"]}")];
    }

    [Theory]
    [InlineData("/buyer")]
    [InlineData("/buyers")]
    public async Task The_requester_can_tell_an_expired_approval_from_a_declined_one(string chat)
    {
        var (declined, expired) = (Open(chat, "ada"), Open(chat, "ada"));
        await declined.SayAsync("amend 17");
        await Sam.PostAsync($"questions/{(await FindQuestionAsync())["id"]}", new { answer = "no" });
        await expired.SayAsync("book 17");

        (await DescribeCallAsync(declined)).ShouldBe("denied ");
        (await DescribeCallAsync(expired)).ShouldBe("denied true");

        static async Task<string> DescribeCallAsync(ChatPage page)
        {
            var exchanges = await Wait.UntilAsync(page.GetExchangesAsync, found => $"{found[0]!["state"]}" == "completed");
            var call = exchanges[0]!["steps"]!.AsArray().SelectMany(step => step!["calls"]!.AsArray()).Single()!;
            return $"{call["state"]} {call["isExpired"]}";
        }
    }

    [Theory]
    [InlineData("buyer")]
    [InlineData("buyers")]
    public async Task A_tool_knows_the_thread_in_which_the_person_has_written(string agent)
    {
        var ada = Open($"/{agent}", "ada");

        (await ada.SayAsync("find it")).Text.ShouldEndWith($"Result: {agent}@{ada.Thread}");
    }

    [Fact]
    public async Task A_task_outside_of_conversations_has_no_thread() =>
        (await app.Services.GetRequiredService<TaskClient>().CallAsync<string>("locate", null)).ShouldBe("none");

    private static Task<ChatResult> GetAsync(ChatPage page, string path) => page.CallAsync(HttpMethod.Get, path);

    private ChatPage Open(string prefix, string user) => app.Open(prefix, $"{_tenant}/{user}");

    private Task<ChatResult> WaitAsync(ChatResult known) => GetAsync(Sam, $"questions?wait=true&version={known.Json["version"]}");

    private async Task<JsonNode> FindQuestionAsync(ChatPage? page = null) =>
        (await Wait.UntilAsync(async () => (await GetAsync(page ?? Sam, "questions")).Json["questions"]!.AsArray(), found => found.Count == 1))[0]!;
}
