using AgentNet.Messages;
using AgentNet.Tenants;
using AgentNet.Tests.History;

namespace AgentNet.Tests.Signals;

/// <summary>An attempt learns of a cancellation only with its next lease. A signal that is sent until then must stay for another task.</summary>
public sealed class LateSignalTests(HoldingNode node) : IClassFixture<HoldingNode>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_signal_that_follows_a_cancellation_reaches_the_retry(bool isSubTask)
    {
        var (retried, first) = (new TaskCompletionSource(), CancellationToken.None);
        var task = await node.StartAsync(async (context, task) =>
        {
            task.Worker = (_, subTask) => OrderAsync(subTask, task);
            return await (isSubTask ? task.CallAsync(context, "order") : OrderAsync(context, task));
        });
        await Wait.UntilAsync(() => task.Effects.Contains("pack"), hasBegun => hasBegun);

        await node.Tasks.CancelAsync(new CancelTasks { TaskId = task.Id });
        await task.RetryAsync(state: TaskState.Cancelled);

        (await task.ResultAsync()).ShouldBe("80");

        async Task<string> OrderAsync(TaskContext context, Scenario task)
        {
            var isFirst = task.Runs == 1;
            if (isFirst) first = context.CancellationToken;
            else if (retried.TrySetResult())
            {
                await task.SignalAsync("payment", "80");
                await Wait.UntilAsync(() => first.IsCancellationRequested, isOver => isOver);
            }

            // The step keeps the first attempt awake.
            var payment = context.WaitForAsync<string>("payment", task.Id);
            var packed = isFirst ? Task.Delay(Timeout.Infinite, first) : Task.CompletedTask;
            await context.Steps.OnceAsync("pack", () => Task.WhenAll(task.DoAsync("pack"), packed));
            return (await payment)!;
        }
    }

    // Workflows and workers take their signals in this way.
    [Fact]
    public async Task A_task_that_has_ended_leaves_a_signal_to_the_next_one()
    {
        var ended = await node.StartAsync((_, _) => Task.FromResult<object?>(null));
        await ended.ResultAsync();
        await ended.SignalAsync("payment", "80");

        var now = DateTimeOffset.UtcNow;
        (await node.Signals.TakeAsync([$"payment/{ended.Id}"], Tenant.Current.Enter(ended.Id), "stage paid", now, now, default)).ShouldBeNull();

        var next = await node.StartAsync(async (context, _) => await context.WaitForAsync<string>("payment", ended.Id));
        (await next.ResultAsync()).ShouldBe("80");
    }
}
