using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using A2A;
using AgentNet.People;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.A2A;

/// <summary>With the official client, over each of its bindings.</summary>
[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class A2ATests(GatewayNode node)
{
    private const string Rpc = ProtocolBindingNames.JsonRpc;
    private const string Rest = ProtocolBindingNames.HttpJson;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_card_of_the_network_has_the_skills_of_all_agents_and_that_of_an_agent_its_own()
    {
        var network = await new A2ACardResolver(new Uri(node.Url)).GetAgentCardAsync();
        network.Skills.Select(skill => skill.Id).ShouldContain("workflow.run");
        network.Skills.ShouldNotContain(skill => skill.Id.StartsWith('.'));
        network.Skills.Find(skill => skill.Id == "greet")!.Description.ShouldBe("Greets a person by name.");

        var agent = await new A2ACardResolver(new Uri($"{node.Url}/a2a/agents/tester/")).GetAgentCardAsync();
        agent.Name.ShouldBe("tester");
        agent.Skills.ShouldContain(skill => skill.Id == "greet");
        agent.Skills.ShouldNotContain(skill => skill.Id == "workflow.run");
    }

    [Theory]
    [InlineData(Rpc)]
    [InlineData(Rest)]
    public async Task A_message_is_answered_and_its_context_goes_on_with_the_same_skill(string binding)
    {
        var client = await ConnectAsync(binding);

        var first = (await client.SendMessageAsync(Say("Ada", "greet"))).Task!;
        first.Status.State.ShouldBe(TaskState.Completed);
        first.Artifacts!.Single().Parts.Single().Text.ShouldBe("Hello, Ada!");

        var second = (await client.SendMessageAsync(Say("Bob", context: first.ContextId))).Task!;
        second.Artifacts!.Single().Parts.Single().Text.ShouldBe("Hello, Bob!");

        var listed = await client.ListTasksAsync(new ListTasksRequest { ContextId = first.ContextId, PageSize = 1 });
        listed.Tasks.Single().Id.ShouldBe(second.Id);
        listed = await client.ListTasksAsync(new ListTasksRequest { ContextId = first.ContextId, PageToken = listed.NextPageToken, IncludeArtifacts = true });
        listed.Tasks.Single().Artifacts!.Single().Parts.Single().Text.ShouldBe("Hello, Ada!");
        listed.NextPageToken.ShouldBe("");
    }

    [Theory]
    [InlineData(Rpc)]
    [InlineData(Rest)]
    public async Task A_stream_begins_with_the_task_and_ends_with_it(string binding)
    {
        var client = await ConnectAsync(binding);

        var updates = await ReadAsync(client.SendStreamingMessageAsync(Say("3", "count")));

        updates[0].Task!.Status.State.ShouldBe(TaskState.Submitted);
        updates[^1].StatusUpdate!.Status.State.ShouldBe(TaskState.Completed);
        updates.Where(update => update.ArtifactUpdate is not null).Select(update => $"{update.ArtifactUpdate!.Append} {update.ArtifactUpdate.Artifact.Parts[0].Data}").ShouldBe(["False 1", "True 2", "True 3"]);
    }

    [Theory]
    [InlineData(Rpc)]
    [InlineData(Rest)]
    public async Task A_running_task_is_watched_and_cancelled(string binding)
    {
        var client = await ConnectAsync(binding);
        var request = Say("", "wait");
        request.Configuration = new SendMessageConfiguration { ReturnImmediately = true };
        var task = (await client.SendMessageAsync(request)).Task!;
        (await client.GetTaskAsync(new GetTaskRequest { Id = task.Id })).Status.State.IsTerminal().ShouldBeFalse();

        await using var updates = client.SubscribeToTaskAsync(new SubscribeToTaskRequest { Id = task.Id }).GetAsyncEnumerator();
        (await updates.MoveNextAsync()).ShouldBeTrue();
        updates.Current.Task!.Id.ShouldBe(task.Id);

        (await client.CancelTaskAsync(new CancelTaskRequest { Id = task.Id })).Status.State.ShouldBe(TaskState.Canceled);
        (await client.CancelTaskAsync(new CancelTaskRequest { Id = task.Id })).Status.State.ShouldBe(TaskState.Canceled);
        var last = updates.Current;
        while (await updates.MoveNextAsync()) last = updates.Current;
        last.StatusUpdate!.Status.State.ShouldBe(TaskState.Canceled);
    }

    [Fact]
    public async Task What_an_agent_asks_is_answered_by_a_message_to_its_task()
    {
        var client = await ConnectAsync(Rpc);

        var asking = (await client.SendMessageAsync(Say("", "ask"))).Task!;
        asking.Status.State.ShouldBe(TaskState.InputRequired);
        if (TestDefaults.Release == TestDefaults.Newest)
            await Wait.UntilAsync(() => node.GetAsync($"/v1/tasks/{asking.Id}"), task => task["asleepSince"] is not null);
        (await client.ListTasksAsync(new() { Status = TaskState.InputRequired })).Tasks.ShouldContain(task => task.Id == asking.Id);
        asking.Status.Message!.Parts[0].Text.ShouldBe("May I? (yes or no)");
        var answer = Say("yes");
        answer.Message.TaskId = asking.Id;

        var updates = await ReadAsync(client.SendStreamingMessageAsync(answer));
        updates[^1].StatusUpdate!.Status.State.ShouldBe(TaskState.Completed);
        (await client.GetTaskAsync(new GetTaskRequest { Id = asking.Id })).Artifacts!.Single().Parts[0].Data!.Value.GetBoolean().ShouldBeTrue();
    }

    [Fact]
    public async Task An_answer_returns_the_next_question_of_a_task_that_has_two()
    {
        var client = await ConnectAsync(Rpc);
        var answer = Say("yes");
        answer.Message.TaskId = (await client.SendMessageAsync(Say("", "ask-twice"))).Task!.Id;
        await Wait.UntilAsync(() => node.Services.GetRequiredService<InboxClient>().GetAsync(answer.Message.TaskId), questions => questions.Count == 2);

        (await client.SendMessageAsync(answer).WaitAsync(Patience)).Task!.Status.State.ShouldBe(TaskState.InputRequired);
        (await client.SendMessageAsync(answer)).Task!.Status.State.ShouldBe(TaskState.Completed);
    }

    [Theory]
    [InlineData("greet", TaskState.Completed)]
    [InlineData("ask", TaskState.InputRequired)]
    public async Task A_message_that_is_sent_again_gets_the_same_task_at_once(string skill, TaskState state)
    {
        var client = await ConnectAsync(Rpc);
        var message = Say("Ada", skill);
        var first = (await client.SendMessageAsync(message)).Task!;

        var again = (await client.SendMessageAsync(message).WaitAsync(Patience)).Task!;

        (again.Id, again.Status.State).ShouldBe((first.Id, state));
    }

    [Fact]
    public async Task What_is_refused_has_the_error_of_the_protocol()
    {
        var client = await ConnectAsync(Rpc);
        var ended = (await client.SendMessageAsync(Say("Ada", "greet"))).Task!;
        var answer = Say("More", "greet");
        answer.Message.TaskId = ended.Id;
        var file = Say("", "greet");
        file.Message.Parts = [Part.FromRaw([1], "image/png")];

        (await RefusalOfAsync(client.GetTaskAsync(new GetTaskRequest { Id = "nobody" }))).ShouldBe(A2AErrorCode.TaskNotFound);
        (await RefusalOfAsync(client.CancelTaskAsync(new CancelTaskRequest { Id = ended.Id }))).ShouldBe(A2AErrorCode.TaskNotCancelable);
        (await RefusalOfAsync(client.SendMessageAsync(answer))).ShouldBe(A2AErrorCode.UnsupportedOperation);
        (await RefusalOfAsync(client.SendMessageAsync(file))).ShouldBe(A2AErrorCode.ContentTypeNotSupported);
        (await RefusalOfAsync(client.SendMessageAsync(Say("Which?")))).ShouldBe(A2AErrorCode.InvalidParams);
        (await RefusalOfAsync(client.SendMessageAsync(Say("Ada", "great")))).ShouldBe(A2AErrorCode.InvalidParams);

        // Over HTTP alone the client hides the reason.
        using var refusal = await node.Http.PostAsync($"/a2a/tasks/{ended.Id}:subscribe", null);
        refusal.StatusCode.ShouldBe(HttpStatusCode.BadRequest);
        JsonNode.Parse(await refusal.Content.ReadAsStringAsync())!["error"]!["details"]![0]!["reason"]!.ToString().ShouldBe("UNSUPPORTED_OPERATION");
    }

    [Fact]
    public async Task A_client_is_called_with_what_happens_until_it_has_taken_it()
    {
        await using var receiver = await PushReceiver.StartAsync();
        var client = await ConnectAsync(Rpc);
        var request = Say("Ada", "greet");
        request.Configuration = new SendMessageConfiguration
        {
            PushNotificationConfig = new PushNotificationConfig { Url = receiver.Url, Token = "mine", Authentication = new AuthenticationInfo { Scheme = "Bearer", Credentials = "secret" } },
        };

        var task = (await client.SendMessageAsync(request)).Task!;

        // The first call is refused, and comes again.
        (await receiver.Calls.ReadAsync()).ShouldBe(("mine", "Bearer secret", task.Id));
        (await receiver.Calls.ReadAsync()).ShouldBe(("mine", "Bearer secret", task.Id));
    }

    [Fact]
    public async Task Subscriptions_are_listed_and_deleted()
    {
        var client = await ConnectAsync(Rpc);
        var request = Say("", "wait");
        request.Configuration = new SendMessageConfiguration { ReturnImmediately = true };
        var task = (await client.SendMessageAsync(request)).Task!.Id;

        await client.CreateTaskPushNotificationConfigAsync(new CreateTaskPushNotificationConfigRequest { TaskId = task, ConfigId = "one", Config = new PushNotificationConfig { Url = "http://127.0.0.1:9/hook" } });
        (await client.GetTaskPushNotificationConfigAsync(new GetTaskPushNotificationConfigRequest { TaskId = task, Id = "one" })).PushNotificationConfig.Url.ShouldBe("http://127.0.0.1:9/hook");
        (await client.ListTaskPushNotificationConfigAsync(new ListTaskPushNotificationConfigRequest { TaskId = task })).Configs!.Single().Id.ShouldBe("one");
        await client.DeleteTaskPushNotificationConfigAsync(new DeleteTaskPushNotificationConfigRequest { TaskId = task, Id = "one" });
        (await client.ListTaskPushNotificationConfigAsync(new ListTaskPushNotificationConfigRequest { TaskId = task })).Configs!.ShouldBeEmpty();

        // 127.0.0.1 is allowed here, and its other name is not.
        (await RefusalOfAsync(client.CreateTaskPushNotificationConfigAsync(
            new CreateTaskPushNotificationConfigRequest { TaskId = task, Config = new PushNotificationConfig { Url = "http://localhost:9/hook" } }))).ShouldBe(A2AErrorCode.InvalidParams);
        await client.CancelTaskAsync(new CancelTaskRequest { Id = task });
    }

    private async Task<IA2AClient> ConnectAsync(string binding) =>
        A2AClientFactory.Create(await new A2ACardResolver(new Uri(node.Url)).GetAgentCardAsync(), options: new A2AClientOptions { PreferredBindings = [binding] });

    private static SendMessageRequest Say(string text, string? skill = null, string? context = null) => new()
    {
        Message = new Message
        {
            MessageId = $"{Guid.NewGuid()}",
            Role = Role.User,
            ContextId = context,
            Parts = [Part.FromText(text)],
            Metadata = skill is null ? null : new() { ["skillId"] = JsonSerializer.SerializeToElement(skill) },
        },
    };

    private static async Task<List<StreamResponse>> ReadAsync(IAsyncEnumerable<StreamResponse> updates)
    {
        var all = new List<StreamResponse>();
        await foreach (var update in updates) all.Add(update);
        return all;
    }

    private static async Task<A2AErrorCode> RefusalOfAsync(Task request) => (await Should.ThrowAsync<A2AException>(request)).ErrorCode;
}
