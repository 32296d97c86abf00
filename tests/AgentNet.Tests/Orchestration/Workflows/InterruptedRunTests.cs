using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Tests.Workflows;

public sealed class InterruptedRunTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentBag<string> _done = [];
    private readonly TaskCompletionSource _isInTheMiddle = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_run_goes_on_where_it_was_when_its_node_is_started_again()
    {
        var request = WorkflowNode.ToTask("run", """
              - { id: each, capability: work, map: "${stages.list.result}", input: "${item}" }
              - { id: list, capability: work, input: [1, 2, 3] }
              - { id: last, capability: work, input: "${stages.each.result}" }
            """);
        await using (var node = await WorkflowNode.StartAsync(_folder.Path, AddWorker))
        {
            await node.Tasks.SubmitAsync(request);
            await _isInTheMiddle.Task;
            await Task.WhenAll(node.Tasks.WaitAsync("run.each.0"), node.Tasks.WaitAsync("run.each.1"));
        }

        await using var next = await WorkflowNode.StartAsync(_folder.Path, AddWorker);
        var run = await next.Tasks.RunAsync(request);

        run.State.ShouldBe(TaskState.Completed, run.Problem?.Message);
        (await next.ReadAsync(run.Result)).ShouldBe("[1,2,3]");
        (await next.Tasks.GetAsync("run")).Attempts[0].Problem.Code.ShouldBe("node-stopping");
        _done.Order().ShouldBe(["run.each.0", "run.each.1", "run.each.2", "run.last", "run.list"]);
    }

    private void AddWorker(AgentNetBuilder net) => net.AddAgent("worker", "work", async (JsonNode input, TaskContext context) =>
    {
        // The first attempt at this one does not end by itself.
        if (context.TaskId == TestProfile.Stored("run.each.2") && _isInTheMiddle.TrySetResult()) await Task.Delay(Timeout.Infinite, context.CancellationToken);

        _done.Add(Tenant.Current.Leave(context.TaskId));
        return input;
    });
}
