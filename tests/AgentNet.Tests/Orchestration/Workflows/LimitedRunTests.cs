using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workflows;

namespace AgentNet.Tests.Workflows;

public sealed class LimitedRunTests
{
    private readonly TaskCompletionSource _mayWork = new();

    [Theory]
    [InlineData("AgentNet:Tenants:acme:MaxOpen", "tenant's limit")]
    [InlineData("AgentNet:Tasks:MaxOpen", "cluster's limit")]
    public async Task A_map_beyond_the_limit_is_done_in_parts_and_leaves_room_for_the_calls_of_its_tasks(string setting, string reason)
    {
        await using var network = new LocalCluster(AddAgents);
        await network.StartNodeAsync(settings: (setting, "5"));
        await Wait.UntilAsync(
            () => network.Get<AgentNet.Registry.AgentRegistry>().View.Capabilities.Intersect(["outer", "inner", WorkflowAgent.Capability]).Count(),
            count => count == 3);
        using var tenant = Tenant.Use("acme");
        var tasks = network.Get<TaskClient>();
        var items = JsonSerializer.Serialize(Enumerable.Range(0, 30));

        await tasks.SubmitAsync(WorkflowNode.ToTask("run", $$"""
              - { id: list, capability: inner, input: {{items}} }
              - { id: each, capability: outer, map: "${stages.list.result}", input: "${item}" }
            """));

        await Wait.UntilAsync(async () =>
        {
            var run = await tasks.GetAsync("run");
            var stages = run.Progress?.Details is { } details ? await tasks.ReadAsync<List<StageStatus>>(details) : null;
            return stages is [_, { Running: 4, WaitsFor: { } limit }] && limit.Contains(reason) && run.WaitsFor.Contains("no room for its next sub-task");
        });
        _mayWork.SetResult();
        var ended = await tasks.WaitAsync("run").WaitAsync(TimeSpan.FromMinutes(1));
        (await tasks.ReadAsync<int[]>(ended.Result)).ShouldBe(Enumerable.Range(0, 30));
    }

    private void AddAgents(AgentNetBuilder net) => net
        .AddAgent("inner", "inner", (JsonElement input, TaskContext _) => Task.FromResult(input))
        .AddAgent("outer", "outer", async (int item, TaskContext context) =>
        {
            await _mayWork.Task;
            return await context.CallAsync<int>("inner", item);
        });
}
