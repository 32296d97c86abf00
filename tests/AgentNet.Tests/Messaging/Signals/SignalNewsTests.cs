using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Tests.Signals;

public sealed class SignalNewsTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_task_that_is_awake_gets_its_signal_without_a_timer(bool forAll)
    {
        // The task neither sleeps nor looks again by itself.
        var times = new HistoryTimes { PollInterval = TimeSpan.FromDays(1), QuietAfterBegin = TimeSpan.FromDays(1) };
        var hasBegun = new TaskCompletionSource();
        await using var network = await LocalCluster.StartAsync(1, net => net.AddAgent("waiter", "wait", WaitAsync).Services.AddSingleton(times));
        var task = await network.Get<TaskClient>().SubmitAsync(new TaskRequest { Capability = "wait" });
        await hasBegun.Task;

        await network.Get<SignalClient>().SendAsync("paid", "17", "80", forAll: forAll);

        await Wait.UntilAsync(() => network.Get<TaskClient>().GetAsync(task.Id), found => found is { State: TaskState.Completed, AttemptCount: 1 });

        async Task<string?> WaitAsync(TaskContext context)
        {
            var paid = context.WaitForAsync<string>("paid", "17");

            // A signal that is sent before the first look would be found anyway.
            await Task.Delay(100);
            hasBegun.SetResult();
            return await paid;
        }
    }
}
