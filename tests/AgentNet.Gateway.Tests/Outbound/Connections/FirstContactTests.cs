using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using AgentNet.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Connections;

/// <summary>A new node whose settings name a server, which has not listed its tools yet.</summary>
public sealed class FirstContactTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly TaskCompletionSource _serverStart = new();
    private ToolServer _server = null!;
    private WebApplication _node = null!;

    private TaskClient Tasks => _node.Services.GetRequiredService<TaskClient>();

    public async Task InitializeAsync()
    {
        _server = await ToolServer.StartAsync(() => "Adds.");
        _server.Starting = _serverStart.Task;
        var model = new TestModel((_, options) => new TextContent(options!.Tools!.Single().Description));
        _node = await GatewayNode.StartAsync(
            _folder.Path,
            net => net
                .AddAgent(model.AsAIAgent(name: "planner"), "math.add")
                .AddAgent("caller", "double", (int a, TaskContext context) => context.CallAsync<JsonNode>("math.add", new { a, b = a })),
            ("Connections:math:Url", $"{_server.Url}"));
    }

    public async Task DisposeAsync()
    {
        await _node.StopAsync();
        await _node.DisposeAsync();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public Task Programs_agents_models_and_workflows_wait_for_the_tools() => CallBeforeTheServerAnswersAsync(TimeSpan.FromSeconds(1));

    [Fact]
    [Trait("Speed", "Slow")]
    public Task A_workflow_waits_longer_for_these_tools_than_for_a_misspelt_capability() => CallBeforeTheServerAnswersAsync(TimeSpan.FromSeconds(12));

    [Fact]
    public async Task Other_unknown_capabilities_are_refused_without_waiting_for_the_server()
    {
        var waiting = AddAsync();

        (await Should.ThrowAsync<AgentNetException>(() => Tasks.CallAsync<JsonNode>("mathematics.add"))).Code.ShouldBe("unknown-capability");

        _serverStart.SetResult();
        $"{await waiting}".ShouldContain("3");
    }

    [Fact]
    public async Task A_call_is_refused_when_the_server_does_not_list_its_tools()
    {
        var waiting = AddAsync();

        _server.HasKeyExpired = true;
        _serverStart.SetResult();

        (await Should.ThrowAsync<AgentNetException>(waiting)).Code.ShouldBe("unknown-capability");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_server_that_hangs_delays_only_the_first_callers()
    {
        (await Should.ThrowAsync<AgentNetException>(AddAsync)).Code.ShouldBe("unknown-capability");

        _node.Services.GetRequiredService<AgentClient>().DescribeAsync("math.add").AsTask().IsCompletedSuccessfully.ShouldBeTrue();
    }

    private Task<JsonNode?> AddAsync() => Tasks.CallAsync<JsonNode>("math.add", new { a = 1, b = 2 });

    private async Task CallBeforeTheServerAnswersAsync(TimeSpan delay)
    {
        var workflow = WorkflowFile.Parse("{ name: sum, stages: [{ id: sum, capability: math.add, input: { a: 2, b: 3 } }] }", "test");
        TaskRequest[] requests =
        [
            new() { Capability = "double", Input = Payload.FromObject(2), MaxRetries = 0 },
            new() { Capability = "planner", Input = Payload.FromObject("What is your tool?"), MaxRetries = 0 },
            workflow.ToTask("sum", workflow.Fit(new Dictionary<string, JsonNode?>())),
        ];
        var direct = AddAsync();
        var submitted = await Tasks.SubmitAsync(requests);

        await Task.Delay(delay);
        _serverStart.SetResult();

        $"{await direct}".ShouldContain("3");
        var ended = await Task.WhenAll(submitted.Select(task => Tasks.WaitAsync(task.Id)));
        ended.Select(task => task.Problem?.Message).ShouldAllBe(problem => problem == null);
        $"{await Tasks.ReadAsync<JsonNode>(ended[0].Result)}".ShouldContain("4");
        $"{await Tasks.ReadAsync<JsonNode>(ended[1].Result)}".ShouldContain("Adds.");
        $"{await Tasks.ReadAsync<JsonNode>(ended[2].Result)}".ShouldContain("5");
    }
}
