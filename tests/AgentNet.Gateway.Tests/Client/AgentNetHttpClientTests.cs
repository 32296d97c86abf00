using System.Text.Json;

namespace AgentNet.Gateway.Tests.Client;

[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class AgentNetHttpClientTests(GatewayNode node) : IDisposable
{
    private readonly AgentNetHttpClient _client = new(node.Url);

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Results_of_every_kind_are_read()
    {
        (await _client.AskAsync<string>("greet", new Person("Zoë \"O'Neill\" 🚀"))).ShouldBe("Hello, Zoë \"O'Neill\" 🚀!");
        (await _client.AskAsync<string>("greet", new Person(new string('x', 1 << 20)))).ShouldBe($"Hello, {new string('x', 1 << 20)}!");
        (await _client.AskAsync<string>("divide")).ShouldBeNull();
        (await _client.AskAsync<JsonElement>("divide")).ValueKind.ShouldBe(JsonValueKind.Null);

        var mismatch = await Should.ThrowAsync<AgentNetHttpException>(() => _client.AskAsync<int>("greet", new Person("Ada")));
        mismatch.Code.ShouldBe("result-mismatch");
    }

    [Fact]
    public async Task A_task_that_is_submitted_twice_is_one()
    {
        var options = new RemoteTaskOptions { Id = $"{Guid.NewGuid()}", Priority = 7, Timeout = TimeSpan.FromMinutes(1), MaxRetries = 0, Labels = new Dictionary<string, string> { ["customer"] = "42" } };
        await _client.SubmitAsync("greet", new Person("Ada"), options);
        (await _client.SubmitAsync("greet", new Person("Ada"), options)).ShouldBe(options.Id);

        (await _client.WaitAsync<string>(options.Id)).ShouldBe("Hello, Ada!");
        var task = await _client.GetTaskAsync(options.Id);
        (task.IsCompleted, task.Attempt, task.Labels!["customer"]).ShouldBe((true, 1, "42"));

        (await Should.ThrowAsync<AgentNetHttpException>(() => _client.SubmitAsync("greet", new Person("Grace"), options))).Code.ShouldBe("duplicate-id");
    }

    [Fact]
    public async Task A_failure_says_what_failed_and_whether_trying_again_helps()
    {
        var failed = await Should.ThrowAsync<AgentNetHttpException>(() => _client.AskAsync<string>("fail"));
        (failed.Code, failed.Message, failed.HasTaskFailed, failed.IsTransient).ShouldBe(("broken", "It is broken.", true, false));
        (await _client.GetTaskAsync(failed.TaskId!)).State.ShouldBe("failed");

        var refused = await Should.ThrowAsync<AgentNetHttpException>(() => _client.AskAsync<string>("gret"));
        (refused.Code, refused.HasTaskFailed).ShouldBe(("unknown-capability", false));
        refused.Message.ShouldContain("greet");

        (await Should.ThrowAsync<AgentNetHttpException>(() => _client.GetTaskAsync("a/b?c#d%2Fe"))).Message.ShouldContain("'a/b?c#d%2Fe'");
        (await Should.ThrowAsync<AgentNetHttpException>(() => _client.GetTaskAsync(""))).Code.ShouldBe("invalid-id");
        (await Should.ThrowAsync<AgentNetHttpException>(() => _client.AskAsync<string>("greet", new Person(new string('x', 32 << 20))))).Code.ShouldBe("payload-too-large");
        await Should.ThrowAsync<OperationCanceledException>(() => _client.AskAsync<string>("greet", new Person("Ada"), cancellationToken: new CancellationToken(canceled: true)));
    }

    [Fact]
    public async Task Parts_of_a_result_come_as_they_are_made()
    {
        var events = await _client.StreamAsync("count", 3).ReadAllAsync();
        events.Where(happened => happened.Kind == "task-partial").Select(happened => happened.Content.GetInt32()).ShouldBe([1, 2, 3]);
        (events[^1].State, events[^1].Content.GetRawText()).ShouldBe(("completed", "[1,2,3]"));

        // Of a task that has ended, and of the same events from the last one that is known.
        (await _client.FollowAsync(events[0].TaskId!).ReadAllAsync()).ShouldHaveSingleItem().Kind.ShouldBe("task-completed");
        (await _client.ReadEventsAsync(after: events[0].Id).ReadAllAsync(happened => happened.TaskId == events[0].TaskId))[^1].Id.ShouldBe(events[1].Id);
    }

    [Fact]
    public async Task A_task_is_followed_until_it_is_cancelled()
    {
        var id = await _client.SubmitAsync("wait");
        var events = _client.FollowAsync(id).ReadAllAsync();

        (await _client.CancelAsync(id, "Enough.")).ShouldBe(1);

        (await events)[^1].Kind.ShouldBe("task-cancelled");
    }

    [Fact]
    public async Task Questions_of_agents_are_answered()
    {
        var id = await _client.SubmitAsync("ask");
        RemoteQuestion? question = null;
        while (question is null) question = (await _client.GetQuestionsAsync()).FirstOrDefault(one => one.TaskId == id);
        question.Text.ShouldBe("May I?");

        await _client.AnswerAsync(question.Id, question.Choices![0], by: "Ada");
        (await _client.WaitAsync<bool>(id)).ShouldBeTrue();
        (await Should.ThrowAsync<AgentNetHttpException>(() => _client.AnswerAsync(question.Id, question.Choices![1]))).Code.ShouldBe("question-closed");
    }

    [Fact]
    public async Task A_chat_is_a_text_to_an_agent_in_a_conversation()
    {
        var answer = await _client.ChatAsync("tester@Ada / home?", "Ada", "greet").ReadAllAsync();
        string.Concat(answer).ShouldBe("Hello, Ada!");

        var refused = await Should.ThrowAsync<AgentNetHttpException>(async () => await _client.ChatAsync("tester@ada", "Hello").ReadAllAsync());
        refused.Message.ShouldContain("fail, greet");
    }
}
