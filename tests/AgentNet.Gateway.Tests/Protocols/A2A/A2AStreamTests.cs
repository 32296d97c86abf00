using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Nodes;
using A2A;
using AgentNet.Gateway.Protocols.A2A;
using AgentNet.Gateway.Tests.Client;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;
using TaskState = A2A.TaskState;

namespace AgentNet.Gateway.Tests.A2A;

[Collection(nameof(GatewayNode))]
public sealed class A2AStreamTests(GatewayNode node)
{
    /// <summary>Some events come as several updates, and a connection may break between them.</summary>
    [Fact]
    public async Task A_client_that_resumes_after_any_update_gets_each_other_one_once()
    {
        var all = await ReadAsync(new HttpRequestMessage(HttpMethod.Post, "/a2a/message:stream") { Content = JsonContent.Create(Count()) });
        all.Count.ShouldBeGreaterThan(4);

        var id = JsonNode.Parse(all[0].Data)!["task"]!["id"];
        for (var seen = 1; seen < all.Count; seen++)
        {
            var request = new HttpRequestMessage(HttpMethod.Get, $"/a2a/tasks/{id}:subscribe") { Headers = { { "Last-Event-ID", all[seen].EventId } } };
            (await ReadAsync(request)).Select(item => item.Data).ShouldBe(all[(seen + 1)..].Select(item => item.Data), $"after {all[seen].EventId}");
        }
    }

    [Fact]
    public async Task The_stream_of_a_message_has_updates_although_its_task_ended_before_the_first_was_read()
    {
        var message = Count();
        var stream = await StreamAsync(message);

        await node.PostAsync("/a2a/message:send", message);

        await ShouldEndWithUpdatesAsync(stream);
    }

    [Fact]
    public async Task The_stream_of_an_answer_has_updates_although_its_task_ended_before_the_first_was_read()
    {
        var id = $"{(await node.PostAsync("/a2a/message:send", Call("ask", "")))["task"]!["id"]}";
        var stream = await StreamAsync(JsonNode.Parse($$"""{ "message": { "messageId": "1", "role": "ROLE_USER", "taskId": "{{id}}", "parts": [{ "text": "yes" }] } }""")!);

        await node.GetAsync($"/v1/tasks/{id}?wait=true");

        await ShouldEndWithUpdatesAsync(stream);
    }

    /// <summary>An agent can ask before its task is read for the first time, and before the network knows that it has started.</summary>
    [Fact]
    public async Task A_stream_ends_with_a_question_that_was_asked_before_it_began()
    {
        var asking = await node.PostAsync("/a2a/message:send", Call("ask", ""));
        var id = $"{asking["task"]!["id"]}";

        var item = (await ReadAsync(new HttpRequestMessage(HttpMethod.Get, $"/a2a/tasks/{id}:subscribe"))).ShouldHaveSingleItem();
        JsonNode.Parse(item.Data)!["task"]!["status"]!["state"]!.GetValue<string>().ShouldBe("TASK_STATE_INPUT_REQUIRED");

        var task = await node.Services.GetRequiredService<TaskClient>().GetAsync(id);
        (await node.Services.GetRequiredService<TaskUpdates>().FollowAsync(task, StartAsync(id), new AgentAddress("", node.Url)).ReadAllAsync()).ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData("""{ "message": { "messageId": "1", "role": "ROLE_USER", "taskId": "TASK", "contextId": "other", "parts": [{ "text": "yes" }] } }""", "SendMessage", -32602)]
    [InlineData("{}", "GetExtendedAgentCard", -32004)]
    public async Task What_does_not_fit_is_refused(string parameters, string method, int code)
    {
        var sent = await node.PostAsync("/a2a/message:send", Count());
        var request = new JsonObject { ["jsonrpc"] = "2.0", ["id"] = 1, ["method"] = method, ["params"] = JsonNode.Parse(parameters.Replace("TASK", $"{sent["task"]!["id"]}")) };

        (await node.PostAsync("/a2a", request))["error"]!["code"]!.GetValue<int>().ShouldBe(code);
    }

    private Task<IAsyncEnumerable<TaskUpdate>> StreamAsync(JsonNode request) => node.Services.GetRequiredService<AgentServer>()
        .StreamAsync(request.Deserialize<SendMessageRequest>(A2AJson.Options)!, new AgentAddress("", node.Url), new ClaimsPrincipal(), CancellationToken.None);

    private static async Task ShouldEndWithUpdatesAsync(IAsyncEnumerable<TaskUpdate> stream)
    {
        var updates = (await stream.ReadAllAsync()).ConvertAll(update => update.Content);
        updates[0].Task!.Artifacts.ShouldBeNull();
        updates[^2].ArtifactUpdate.ShouldNotBeNull();
        updates[^1].StatusUpdate!.Status.State.ShouldBe(TaskState.Completed);
    }

    private static async IAsyncEnumerable<TaskEvent> StartAsync(string id)
    {
        await Task.Yield();
        yield return new TaskEvent { TaskId = id, Started = new AttemptStarted() };

        // The task falls asleep, or its node stops.
        yield return new TaskEvent { TaskId = id, AttemptEnded = new AttemptEnded() };
    }

    private static JsonNode Count() => Call("count", 3);

    private static JsonNode Call(string capability, JsonNode input) => JsonNode.Parse(
        $$"""{ "message": { "messageId": "{{Guid.NewGuid()}}", "role": "ROLE_USER", "parts": [{ "data": {{input.ToJsonString()}} }], "metadata": { "skillId": "{{capability}}" } } }""")!;

    private async Task<List<SseItem<string>>> ReadAsync(HttpRequestMessage request)
    {
        using var answer = await node.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var items = new List<SseItem<string>>();
        await foreach (var item in SseParser.Create(await answer.Content.ReadAsStreamAsync()).EnumerateAsync()) items.Add(item);
        return items;
    }
}
