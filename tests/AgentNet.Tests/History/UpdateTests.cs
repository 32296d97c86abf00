using System.Text.Json;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Tests.History;

/// <summary>Tasks that outlive the program that has begun them.</summary>
public sealed class UpdateTests
{
    [Fact]
    public async Task A_task_whose_input_or_result_no_longer_fits_is_held_and_goes_on_with_a_version_that_fits()
    {
        var (isRenamed, charges) = (false, 0);
        await using var network = await LocalCluster.StartAsync(1, net =>
        {
            if (isRenamed) net.AddAgent("shop", "order", (Renamed order, TaskContext _) => order.Client).AddAgent("bank", "pay", PayAsync<Renamed>);
            else net.AddAgent("shop", "order", OrderAsync).AddAgent("bank", "pay", PayAsync<Order>);
        });
        await network.Get<TaskClient>().SubmitAsync([Request("order", new Order("Ada")), Request("pay", 1)]);
        await UntilBothAsync(task => task.AsleepSince > 0);

        isRenamed = true;
        await network.RestartAsync();
        await network.Get<SignalClient>().SendAsync("go", "all", forAll: true);
        (await UntilBothAsync(task => task.IsHeld)).ShouldAllBe(task => task.State == TaskState.Pending && task.Problem.Message.Contains("customer"));

        isRenamed = false;
        await network.RestartAsync();
        (await UntilBothAsync(task => task.EndedAt > 0)).ShouldAllBe(task => task.State == TaskState.Completed);
        charges.ShouldBe(2);

        async Task<string> OrderAsync(Order order, TaskContext context)
        {
            await PayAsync<Order>(1, context);
            return order.Customer;
        }

        async Task<int> PayAsync<T>(int amount, TaskContext context)
        {
            await context.Steps.OnceAsync("charge", () => Task.FromResult(Interlocked.Increment(ref charges) > 0 ? (T)(object)new Order("Ada") : default));
            await context.WaitForAsync("go", "all");
            return amount;
        }

        async Task<TaskInfo[]> UntilBothAsync(Func<TaskInfo, bool> holds)
        {
            var tasks = network.Get<TaskClient>();
            return await Wait.UntilAsync(() => Task.WhenAll(tasks.GetAsync("order"), tasks.GetAsync("pay")), both => both.All(holds));
        }
    }

    [Fact]
    [NotUnder(Profile.Sealed, "It writes a payload that is not encrypted.")]
    public async Task A_task_without_a_history_keeps_its_steps_its_delays_and_the_winner_of_its_race()
    {
        var node = new HistoryNode();
        await node.InitializeAsync();
        try
        {
            var task = await node.StartAsync(async (context, task) =>
            {
                await context.Steps.OnceAsync("book", () => task.DoAsync("book"));
                var (limit, call) = (context.DelayAsync(Scenario.Day), task.CallAsync(context, "charge"));
                await task.CallAsync(context, await Task.WhenAny(limit, call) == call ? "ship" : "cancel");
                await task.SleepAsync(context);
                return await task.CallAsync(context, "mail");
            });
            await task.UntilAsleepAsync();

            // What a version without a history leaves in the store, a day later.
            var over = JsonSerializer.SerializeToUtf8Bytes(DateTimeOffset.UtcNow);
            var owner = TestProfile.Stored(task.Id);
            await node.Network.Get<Database>().WriteAsync(
            [
                $"DELETE FROM payloads WHERE owner = {owner} AND hash LIKE 'history %'",
                $"UPDATE payloads SET content = {over} WHERE owner = {owner} AND hash = 'step delay 1'",
            ]);
            await task.WakeAsync();

            await task.ShouldCompleteAsync("book", "charge", "ship", "mail");
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_node_that_stops_hands_over_the_tasks_that_wait_for_a_person()
    {
        await using var network = new LocalCluster(net => net
            .AddAgent("clerk", "approve", (string what, TaskContext context) => context.ApproveAsync(what))
            .AddAgent("shop", "order", (string what, TaskContext context) => context.CallAsync<bool>("approve", what)));

        // The test would time out if the node waited. With later defaults, these tasks sleep.
        await network.StartNodeAsync("", TestDefaults.OldestSetting, ("akka:coordinated-shutdown:phases:service-requests-done:timeout", "10m"));
        await network.Get<TaskClient>().SubmitAsync(Request("order", "Ship it?"));
        await Wait.UntilAsync(() => network.Get<InboxClient>().GetAsync(), questions => questions.Count == 1);
        await network.RestartAsync().WaitAsync(TimeSpan.FromMinutes(1));

        var (inbox, tasks) = (network.Get<InboxClient>(), network.Get<TaskClient>());
        await inbox.AnswerAsync((await inbox.GetAsync()).Single().Id, "yes");
        (await tasks.ReadAsync<bool>((await tasks.WaitAsync("order")).Result)).ShouldBeTrue();
        (await tasks.GetAsync("order")).Attempts[0].Problem.Message.ShouldStartWith("Its node is stopping");
    }

    private static TaskRequest Request(string capability, object input) => new() { Id = capability, Capability = capability, Input = Payload.FromObject(input) };

    private sealed record Order(string Customer);

    private sealed record Renamed(string Client);
}
