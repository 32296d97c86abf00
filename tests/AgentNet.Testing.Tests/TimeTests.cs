using AgentNet.Messages;
using AgentNet.Schedules;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests;

public sealed class TimeTests
{
    [Fact]
    public async Task Three_days_pass_while_the_test_waits_for_a_result()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Shop>(), new() { StartTime = Monday });
        var mails = network.Fake("send-mail", (Mail mail) => "sent");

        var order = await network.SubmitAsync((Shop shop) => shop.OrderAsync(new Order(17), default!));
        (await order.GetAsync()).AwaitedSignals.ShouldBe(["payment/17"]);
        await network.SignalAsync("payment", "17", new Payment(80));
        network.Passed().ShouldBe(TimeSpan.Zero);

        (await order.ResultAsync()).ShouldBe("Shipped");
        mails.Calls.Count.ShouldBe(2);
        network.Passed().ShouldBe(3 * Day);
    }

    [Fact]
    public async Task Time_passes_on_command_and_no_further()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Shop>());
        network.Fake("send-mail", (Mail mail) => "sent");
        var order = await network.SubmitAsync((Shop shop) => shop.OrderAsync(new Order(17), default!));

        await network.AdvanceAsync((14 * Day) - TimeSpan.FromMilliseconds(1));
        (await order.GetAsync()).State.ShouldBe(TaskState.Pending);
        await network.AdvanceAsync(TimeSpan.FromMilliseconds(1));
        (await order.GetAsync()).State.ShouldBe(TaskState.Completed);
        await Should.ThrowAsync<ArgumentOutOfRangeException>(() => network.AdvanceAsync(-Day));
    }

    [Fact]
    public async Task Time_stands_still_while_a_call_does_real_work()
    {
        await using var network = await StartAsync(async context =>
        {
            var call = context.CallAsync<int>("work", 1);
            return await Task.WhenAny(call, context.DelayAsync(TimeSpan.FromMilliseconds(1))) == call;
        });
        network.Fake("work", async (int number) =>
        {
            await Task.Delay(100);
            return number;
        });

        (await network.RunAsync<bool>()).ShouldBeTrue();
    }

    [Fact]
    public async Task The_loser_of_a_race_does_not_make_real_work_look_like_waiting()
    {
        await using var network = await StartAsync(async context =>
        {
            await Task.WhenAny(context.CallAsync<int>("work", 1), context.DelayAsync(Day));
            await Task.Delay(100);
            return context.Attempt;
        });
        network.Fake("work", (int number) => number);

        (await network.RunAsync<int>()).ShouldBe(1);
        network.Passed().ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public async Task Timeouts_and_retries_follow_the_clock()
    {
        await using var network = await TestNetwork.StartAsync(_ => { }, new() { StartTime = Monday });
        var slow = network.Fake("slow", (int _) => Task.Delay(Day, network.Clock));

        var task = await network.SubmitAsync<object>("slow", 1);

        (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync)).Problem!.Code.ShouldBe("timed-out");
        slow.Calls.Count.ShouldBe(4);
        network.Passed().TotalMinutes.ShouldBe(4 * 30, tolerance: 0.2);
    }

    [Fact]
    public async Task A_parent_waits_for_a_year_beside_its_sleeping_sub_task_and_gets_a_signal()
    {
        await using var network = await StartAsync(
            async context =>
            {
                var signal = context.WaitForAsync("stop", "1");
                return await Task.WhenAny(context.CallAsync<object>("sleep", null), signal) == signal ? context.Attempt : 0;
            },
            net => net.AddAgent("sleeper", "sleep", (TaskContext context) => context.DelayAsync(1000 * Day)));
        var task = await network.SubmitAsync<int>("run");

        await network.AdvanceAsync(365 * Day);
        await network.SignalAsync("stop", "1");

        (await task.ResultAsync()).ShouldBe(TestDefaults.Release == TestDefaults.Oldest ? 1 : 2);
        network.Passed().ShouldBe(365 * Day);
    }

    [Fact]
    public async Task Short_delays_steps_that_wait_and_blocked_threads_skip_too()
    {
        await using var network = await StartAsync(async context =>
        {
            await context.DelayAsync(TimeSpan.FromSeconds(5));
            await context.Steps.OnceAsync("pause", async () =>
            {
                await context.DelayAsync(Day);
                return 0;
            });
            await Parallel.ForEachAsync([1, 2], async (number, _) => await context.CallAsync<object>("sleep", number));
            return Block(context);
        },
        net => net.AddAgent("sleeper", "sleep", (int days, TaskContext context) => context.DelayAsync(Day)));

        await network.RunAsync<int>();

        network.Passed().ShouldBeInRange((3 * Day) + TimeSpan.FromSeconds(5), (4 * Day) + TimeSpan.FromSeconds(5));

        static int Block(TaskContext context)
        {
            context.CallAsync<object>("sleep", 3).Wait();
            return 0;
        }
    }

    [Fact]
    public async Task Schedules_run_at_each_of_their_times()
    {
        var days = new List<int>();
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Reporter>().Services.AddSingleton(days), new() { StartTime = Monday });

        await network.AdvanceAsync(8 * Day);

        days.ShouldBe([4, 5, 6, 7, 8, 11]);
    }

    [Fact]
    public async Task A_wrong_key_of_a_signal_is_reported_although_a_schedule_is_always_due()
    {
        await using var network = await StartAsync(
            context => context.WaitForAsync("payment", "17"), net => net.AddAgent<Reporter>().Services.AddSingleton(new List<int>()));
        var task = await network.SubmitAsync<object>("run");
        await network.SignalAsync("payment", "order-17");

        (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync)).Message.ShouldContain("will not end");

        task.Timeline.ShouldContain("the test: sends the signal payment/order-17");
        network.Timeline.ShouldContain("run: sleeps until the signal payment/17");
    }

    [Fact]
    public async Task Workflows_wait_for_times_and_signals()
    {
        await using var network = await TestNetwork.StartAsync(_ => { }, new() { StartTime = Monday });
        network.Fake("echo", (string text) => text);
        var workflow = System.Text.Json.Nodes.JsonNode.Parse("""
            { "name": "trial", "stages": [
              { "id": "hello", "capability": "echo", "input": "hello" },
              { "id": "pause", "after": ["hello"], "wait": "3d" },
              { "id": "paid", "after": ["pause"], "wait-for": "payment/17", "timeout": "4d", "otherwise": "late" },
              { "id": "bye", "capability": "echo", "input": "${stages.paid.result}" } ] }
            """);

        var run = await network.SubmitAsync<string>("workflow.run", new { workflow, inputs = new { } });

        (await run.ResultAsync()).ShouldBe("late");
        network.Passed().ShouldBe(7 * Day);
    }

    [Agent("reporter")]
    private sealed class Reporter(List<int> days, TimeProvider clock)
    {
        [Capability("report")]
        [Schedule("0 7 * * MON-FRI")]
        public void Report() => days.Add(clock.GetUtcNow().Day);
    }
}
