using System.Text.Json;
using System.Threading.Channels;
using AgentNet.Audit;
using Microsoft.Extensions.DependencyInjection;
using ModelContextProtocol;
using ModelContextProtocol.Client;
using ModelContextProtocol.Extensions.Tasks;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Tests.Mcp;

/// <summary>With the official client, as a host of models has it.</summary>
[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class McpTests(GatewayNode node) : IAsyncLifetime
{
    private McpClient _client = null!;

    public async Task InitializeAsync() => _client = await ConnectAsync(node.Url);

    public async Task DisposeAsync() => await _client.DisposeAsync();

    [Fact]
    public async Task Each_capability_is_a_tool_with_its_schemas()
    {
        var tools = await _client.ListToolsAsync();

        var greet = tools.Single(tool => tool.Name == "greet").ProtocolTool;
        greet.Description.ShouldBe("Greets a person by name.");
        greet.InputSchema.GetProperty("required")[0].GetString().ShouldBe("name");
        greet.OutputSchema!.Value.GetProperty("properties").GetProperty("result").GetProperty("type").GetString().ShouldBe("string");
        tools.Select(tool => tool.Name).ShouldContain("workflow_run");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("2025-06-18")]
    public async Task A_call_answers_with_the_result(string? version)
    {
        await using var client = await ConnectAsync(node.Url, new McpClientOptions { ProtocolVersion = version });

        var answer = await client.CallToolAsync("greet", new Dictionary<string, object?> { ["name"] = "Ada" });

        TextOf(answer).ShouldBe("Hello, Ada!");
        answer.StructuredContent!.Value.GetProperty("result").GetString().ShouldBe("Hello, Ada!");
    }

    [Theory]
    [InlineData("greet", "The input of 'greet' does not fit its schema", "(schema-violation)")]
    [InlineData("fail", "It is broken.", "(broken)")]
    [InlineData("submit_task", "did you mean 'greet'?", "(unknown-capability)", "capability", "great")]
    [InlineData("get_tasks", "There is no task 'nobody'.", "(unknown-task)", "id", "nobody")]
    public async Task A_model_reads_what_went_wrong(string tool, string message, string code, string field = "name", object? value = null)
    {
        var answer = await _client.CallToolAsync(tool, new Dictionary<string, object?> { [field] = value });

        answer.IsError.ShouldBe(true);
        TextOf(answer).ShouldContain(message);
        TextOf(answer).ShouldEndWith(code);
    }

    [Fact]
    public async Task Capabilities_are_found_and_used_without_a_list()
    {
        var found = await _client.CallToolAsync("find_capabilities", new Dictionary<string, object?> { ["query"] = "say hello to a person" });
        TextOf(found).ShouldContain("\"name\":\"greet\"");

        var task = await _client.CallToolAsync("submit_task", new Dictionary<string, object?> { ["capability"] = "greet", ["input"] = new { name = "Bob" } });
        TextOf(task).ShouldContain("Hello, Bob!");
        TextOf(await _client.CallToolAsync("get_tasks", new Dictionary<string, object?> { ["capability"] = "greet" })).ShouldContain("Hello, Bob!");
    }

    [Fact]
    public async Task Long_work_is_a_task_that_can_be_looked_at_and_cancelled()
    {
        var call = new CallToolRequestParams { Name = "wait" };

        var task = (await _client.CallToolAsTaskAsync(call)).TaskCreated!;
        (await _client.GetTaskAsync(task.TaskId)).Status.ShouldBe(McpTaskStatus.Working);
        (await node.GetAsync($"/v1/tasks/{task.TaskId}"))["capability"]!.ToString().ShouldBe("wait");

        await _client.CancelTaskAsync(task.TaskId);
        (await _client.GetTaskAsync(task.TaskId)).Status.ShouldBe(McpTaskStatus.Cancelled);
        (await Should.ThrowAsync<McpProtocolException>(() => _client.GetTaskAsync("nobody").AsTask())).ErrorCode.ShouldBe(McpErrorCode.InvalidParams);
    }

    [Fact]
    public async Task A_person_in_front_of_the_client_answers_what_an_agent_asks()
    {
        var options = new McpClientOptions { Handlers = new McpClientHandlers { ElicitationHandler = (question, _) => new(Answer(question!)) } };
        await using var client = await ConnectAsync(node.Url, options);

        var answer = await client.CallToolWithPollingAsync(new CallToolRequestParams { Name = "ask" });

        answer.StructuredContent!.Value.GetProperty("result").GetBoolean().ShouldBeTrue();

        static ElicitResult Answer(ElicitRequestParams question) => new()
        {
            Action = question.Message == "May I?" ? "accept" : "decline",
            Content = new Dictionary<string, JsonElement> { ["answer"] = JsonSerializer.SerializeToElement("yes") },
        };
    }

    [Fact]
    public async Task Progress_is_told_while_a_call_runs()
    {
        // The agent waits for each, since the client forgets progress that it has not told when the result arrives.
        var told = Channel.CreateUnbounded<ProgressNotificationValue>();
        await _client.CallToolAsync("climb", progress: new Listener(one =>
        {
            told.Writer.TryWrite(one);
            TestAgent.KnownProgress.Release();
        }));

        var (first, second) = (await told.Reader.ReadAsync(), await told.Reader.ReadAsync());
        (first.Message, second.Message).ShouldBe(("half way", "still half way"));
        second.Progress.ShouldBeGreaterThan(first.Progress);
    }

    [Fact]
    public async Task What_nobody_waits_for_any_more_is_cancelled()
    {
        using var patience = new CancellationTokenSource();
        var call = _client.CallToolAsync("wait", cancellationToken: patience.Token).AsTask();
        var id = "";
        while (id == "") id = (await node.GetAsync("/v1/tasks?capability=wait&state=in-progress"))["tasks"]!.AsArray().FirstOrDefault()?["id"]!.ToString() ?? "";

        await patience.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(call);
        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["problem"]!["message"]!.ToString().ShouldBe("The call of the tool was cancelled.");
    }

    [Fact]
    public async Task Among_many_capabilities_a_model_searches_and_with_a_key_for_reading_it_runs_none()
    {
        using var folder = new TemporaryFolder();
        await using (var large = await GatewayNode.StartAsync(folder.Path, net => net.AddAgent<TestAgent>(), ("Gateway:MaxTools", "2"), ("Gateway:ReadOnlyKeys:0", "reading-key")))
        await using (var client = await ConnectAsync(large.Urls.First(), key: "reading-key"))
        {
            (await client.ListToolsAsync()).Select(tool => tool.Name).ShouldBe(["find_capabilities", "get_tasks", "submit_task"], ignoreOrder: true);
            TextOf(await client.CallToolAsync("find_capabilities")).ShouldContain("\"name\":\"greet\"");
            TextOf(await client.CallToolAsync("greet", new Dictionary<string, object?> { ["name"] = "Ada" })).ShouldEndWith("(read-only)");
            TextOf(await client.CallToolAsync("submit_task", new Dictionary<string, object?> { ["capability"] = "greet" })).ShouldEndWith("(read-only)");
            (await large.Services.GetRequiredService<AuditLog>().FindAsync(new FindAudit { Action = "mcp", Outcome = "read-only" })).Select(row => row.Entry.Target).ShouldBe(["submit_task", "greet"]);
        }
    }

    private static Task<McpClient> ConnectAsync(string url, McpClientOptions? options = null, string? key = null) => McpClient.CreateAsync(
        new HttpClientTransport(new HttpClientTransportOptions { Endpoint = new Uri($"{url}/mcp"), AdditionalHeaders = new Dictionary<string, string> { ["Authorization"] = $"Bearer {key}" } }), options);

    private static string TextOf(CallToolResult answer) => ((TextContentBlock)answer.Content.Single()).Text;

    /// <summary>Told at once and in order, which <see cref="Progress{T}"/> does not promise.</summary>
    private sealed class Listener(Action<ProgressNotificationValue> hear) : IProgress<ProgressNotificationValue>
    {
        public void Report(ProgressNotificationValue value) => hear(value);
    }
}
