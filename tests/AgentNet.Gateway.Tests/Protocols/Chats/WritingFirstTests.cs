using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

[Collection(nameof(ChatApplication))]
public sealed class WritingFirstTests(ChatApplication app)
{
    private ThreadClient Threads => app.Services.GetRequiredService<ThreadClient>();

    private TaskClient Tasks => app.Services.GetRequiredService<TaskClient>();

    [Fact]
    public async Task An_open_page_gets_a_posted_message_once_and_the_model_knows_it()
    {
        var (page, key) = (app.Open(), NewKey());
        await page.SayAsync("Hello.");
        var waiting = await WaitForChangeAsync(page);

        var id = await PostAsync(page, "settled", "It is settled.");

        (await waiting()).Json["exchanges"]![1]!["id"]!.ToString().ShouldBe(id);
        (await PostAsync(page, "settled", "It is settled again.")).ShouldBe(id);
        (await page.GetAsync($"/exchanges/{id}/stream?format=ag-ui")).Text.ShouldBe("It is settled.");
        await page.SayAsync("Thanks.", "m2");
        await page.SayAsync(key, "m3");
        app.Model.Requests[key].Messages.Count(message => message.Role == ChatRole.Assistant && message.Text == "It is settled.").ShouldBe(1);
        (await page.GetExchangesAsync()).Select(exchange => $"{exchange!["message"]?["text"]}").ShouldBe(["Hello.", "", "Thanks.", key]);
        foreach (var format in (string[])[AgUi, AiSdk])
            (await page.GetAsync($"?format={format}")).Json["messages"]!.AsArray().Count(message => $"{message!["role"]}" == "user").ShouldBe(3);
    }

    [Fact]
    public async Task An_edit_keeps_the_posted_message_that_has_begun_its_thread()
    {
        var (page, key) = (app.Open(), NewKey());
        await PostAsync(page, "welcome", "Welcome.", title: "Welcome");

        foreach (var text in (string[])["One", "Two", key]) await page.SayAsync(text);

        app.Model.Describe(key).ShouldEndWith($"Welcome.|{key}");
    }

    [Fact]
    public async Task An_open_page_learns_that_the_staff_has_answered()
    {
        var page = app.Open();
        var exchange = $"{(await page.SayAsync("refund 1")).Event("start")["messageId"]}";
        var waiting = await WaitForChangeAsync(page);

        using (CurrentPerson.Use("sam", "staff"))
        {
            var inbox = app.Services.GetRequiredService<InboxClient>();
            await inbox.AnswerAsync((await inbox.GetAsync()).Single(question => question.TaskId!.Contains(exchange)).Id, "yes");
        }

        $"{(await waiting()).Json["exchanges"]![0]!["state"]}".ShouldBeOneOf("running", "completed");
        (await page.GetAsync("?wait=true")).Refusal.ShouldEndWith("invalid-query");
    }

    [Fact]
    public async Task A_message_waits_for_the_running_answer_and_does_not_steer_it()
    {
        var (page, key) = (app.Open("/steered"), NewKey());
        await page.SayUntilAsync($"hold+find {key}", "begins");

        var id = await PostAsync(page, "1", "News.", agent: "steered");
        app.Release(key);

        (await page.GetAsync($"/exchanges/{id}/stream?format=ai-sdk")).Text.ShouldBe("News.");
        (await page.GetExchangesAsync())[0]!["steps"]!.AsArray()[^1]!["text"]!.ToString().ShouldBe($"Result: find {key} done");
    }

    [Fact]
    public async Task A_deleted_thread_stays_deleted()
    {
        var (page, key) = (app.Open(), NewKey());
        (await PostAsync(page, "early", "Hello?")).ShouldBeNull();
        var first = await PostAsync(page, "welcome", "Welcome.", "Your claim");
        await page.GetAsync($"/exchanges/{first}/stream?format=ai-sdk");
        $"{(await ListAsync(page)).Single()!["title"]}".ShouldBe("Your claim");
        await page.SayUntilAsync($"hold {key}", "begins");
        (await PostAsync(page, "waiting", "This waits.")).ShouldNotBeNull();

        await page.CallAsync(HttpMethod.Delete, $"threads/{page.Thread}");

        (await PostAsync(page, "late", "Hello?")).ShouldBeNull();
        (await PostAsync(page, "welcome", "Welcome.", "Your claim")).ShouldBeNull();
        (await page.GetExchangesAsync()).ShouldBeEmpty();
        (await ListAsync(page)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_task_that_continues_does_not_bring_a_deleted_thread_back()
    {
        var page = app.Open();
        var result = Tasks.CallAsync<string>("follow-up", page.Thread, new TaskCallOptions { Person = page.User });
        await Wait.UntilAsync(() => page.GetAsync(), thread => thread.Body.Contains("We have it."));

        await page.CallAsync(HttpMethod.Delete, $"threads/{page.Thread}");
        await app.Services.GetRequiredService<SignalClient>().SendAsync("settled", page.Thread);

        (await result).ShouldBe("deleted");
        (await ListAsync(page)).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_message_whose_thread_is_deleted_while_it_is_submitted_leaves_nothing()
    {
        var page = app.Open();
        using var person = CurrentPerson.Use(page.User!);
        var input = ChatInput.Of(Opening.Note) with { Opening = new Opening(TranscriptStore.OpeningNameOf("deleted"), IsInstruction: false) };

        var task = await Tasks.SubmitAsync(new TaskRequest { Capability = "support", Agent = $"support@{page.Thread}", Input = input.ToPayload() });

        (await Tasks.WaitAsync(task.Id)).Problem.Code.ShouldBe("thread-deleted");
        (await ListAsync(page)).ShouldBeEmpty();
        (await page.GetExchangesAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_person_finds_an_instruction_nowhere_and_later_turns_lack_it()
    {
        var (page, secret, key) = (app.Open(), NewKey(), NewKey());
        using var person = CurrentPerson.Use(page.User!);

        var id = (await Threads.InstructAsync($"support@{page.Thread}", "settled", $"confide {secret}", "Your claim"))!;

        var streamed = await page.GetAsync($"/exchanges/{id}/stream?format=ai-sdk");
        await page.SayAsync(key);
        streamed.Text.ShouldBe("I have news.");
        app.Model.Requests[key].Messages.Select(message => message.Text).ShouldContain("I have news.");
        var task = await Tasks.GetAsync(id);
        List<string> seen =
        [
            streamed.Body, $"{task} {await Tasks.ReadAsync<JsonNode>(task.Request.Input)}", $"{await ListAsync(page)}",
            System.Text.Json.JsonSerializer.Serialize(await app.Services.GetRequiredService<TranscriptClient>().GetAsync($"support@{page.Thread}")),
            .. app.Model.Requests[key].Messages.Select(message => message.Text),
        ];
        foreach (var path in (string[])["", "?format=ag-ui", "?format=ai-sdk", $"/exchanges/{id}", $"/exchanges/{id}/stream?format=ag-ui"])
            seen.Add((await page.GetAsync(path)).Body);
        seen.ShouldAllBe(text => !text.Contains(secret));
    }

    [Fact]
    public async Task What_another_task_sends_is_not_shown_as_the_persons_message()
    {
        var page = app.Open();

        await Tasks.CallAsync<string>("notify", page.Thread, new TaskCallOptions { Person = page.User });

        (await page.GetExchangesAsync()).Single()!["steps"]![0]!["text"]!.ToString().ShouldBe("I have news.");
        $"{(await page.GetAsync("?format=ai-sdk")).Body} {await ListAsync(page)}".ShouldNotContain("INTERNAL");
    }

    [Theory]
    [InlineData("support", "id", "Hi.", "invalid-request")]
    [InlineData("support@t", "", "Hi.", "invalid-request")]
    [InlineData("support@t", "id", " ", "invalid-request")]
    [InlineData("suport@t", "id", "Hi.", "unknown-agent")]
    [InlineData("clerk@t", "id", "Hi.", "invalid-request")]
    [InlineData("support@p73475cb40a568e8da8a045ce:t1", "id", "Hi.", "invalid-request")]
    public async Task A_wrong_call_is_refused(string conversation, string id, string text, string code) =>
        (await Should.ThrowAsync<AgentNetException>(() => Threads.InstructAsync(conversation, id, text, "Title"))).Code.ShouldBe(code);

    [Fact]
    public async Task A_thread_that_its_person_could_not_open_is_not_begun()
    {
        using var person = CurrentPerson.Use("ada");

        (await Should.ThrowAsync<AgentNetException>(() => Threads.PostAsync("support@bad.name", "id", "Hi.", "Title"))).Code.ShouldBe("invalid-id");
    }

    private static async Task<JsonArray> ListAsync(ChatPage page) => (await page.CallAsync(HttpMethod.Get, "threads")).Json["threads"]!.AsArray();

    /// <summary>Begins a request that waits for a change, and returns a function that ends with its answer.</summary>
    private static async Task<Func<Task<ChatResult>>> WaitForChangeAsync(ChatPage page)
    {
        var version = $"{(await page.GetAsync()).Json["version"]}";
        var waiting = page.GetAsync($"?version={version}&wait=true");
        $"{(await page.GetAsync($"?version={version}&wait=1")).Json["version"]}".ShouldBe(version);
        waiting.IsCompleted.ShouldBeFalse();
        return () => waiting.WaitAsync(TimeSpan.FromSeconds(20));
    }

    private async Task<string?> PostAsync(ChatPage page, string id, string text, string? title = null, string agent = "support")
    {
        using var person = CurrentPerson.Use(page.User!);
        return await Threads.PostAsync($"{agent}@{page.Thread}", id, text, title);
    }
}
