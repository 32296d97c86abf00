using System.Text.Json.Nodes;
using AgentNet.Tasks;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests;

/// <summary>Tasks that wait for their sub-tasks: their sleep, their timeouts and their limits.</summary>
public sealed class WaitingParentTests
{
    private static TestNetworkOptions NewDefaults => With("AgentNet:Defaults", TestDefaults.Newest);

    [Theory]
    [InlineData("0.2", 1)]
    [InlineData("0.3", 2)]
    public async Task Each_ancestor_of_a_sleeping_task_sleeps_if_the_program_has_chosen_that(string defaults, int attempts)
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Shop>(), With("AgentNet:Defaults", defaults));
        var task = await network.SubmitAsync<string>("nest", 3);
        await network.AdvanceAsync(Day);

        await network.SignalAsync("paid", "17", "paid");

        (await task.ResultAsync()).ShouldBe("paid");
        (await task.GetAsync()).AttemptCount.ShouldBe(attempts, network.Timeline);
    }

    [Fact]
    public Task A_tree_sleeps_and_repeats_nothing_wherever_the_node_crashes() => TestNetwork.CrashEverywhereAsync(
        net => net.AddAgent<Shop>(),
        async network =>
        {
            var mails = network.Fake("mail", (string text) => text);
            var task = await network.SubmitAsync<string>("order");

            await network.SignalAsync("paid", "17", "paid");

            (await task.ResultAsync()).ShouldBe("paid");
            mails.Calls.ShouldBe(["ordered", "paid"]);
        },
        NewDefaults);

    [Theory]
    [InlineData(1, "paid")]
    [InlineData(3, "too late")]
    public async Task A_delay_limits_a_call_that_sleeps(int daysUntilPaid, string result)
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Shop>(), NewDefaults);
        var task = await network.SubmitAsync<string>("race");

        await network.AdvanceAsync(daysUntilPaid * Day);
        await network.SignalAsync("paid", "17", "paid");

        (await task.ResultAsync()).ShouldBe(result);
        (await network.Services.GetRequiredService<TaskClient>().GetStatisticsAsync()).Sleeping.ShouldBe(0);
    }

    [Fact]
    public async Task A_parent_stays_awake_while_another_of_its_sub_tasks_works()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Shop>(), NewDefaults);
        var task = await network.SubmitAsync<string>("both");
        (await task.GetAsync()).AsleepSince.ShouldBe(0);

        await network.AdvanceAsync(TimeSpan.FromMinutes(10));

        (await task.GetAsync()).AsleepSince.ShouldBePositive(network.Timeline);
    }

    [Theory]
    [InlineData("0.2", 1)]
    [InlineData("0.3", 3)]
    public async Task A_workflow_sleeps_while_its_tasks_do(string defaults, int attempts)
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Shop>(), With("AgentNet:Defaults", defaults));
        var workflow = JsonNode.Parse("""
            { "name": "order", "stages": [
              { "id": "paid", "capability": "nest", "input": 1 },
              { "id": "asked", "capability": "ask" },
              { "id": "done", "after": ["asked"], "capability": "mail", "input": "${stages.paid.result}" } ] }
            """);
        var mails = network.Fake("mail", (string text) => text);
        var run = await network.SubmitAsync<string>("workflow.run", new { workflow, inputs = new { } });

        await network.AnswerAsync("yes");
        await network.SignalAsync("paid", "17", "paid");

        (await run.ResultAsync()).ShouldBe("paid");
        (await run.GetAsync()).AttemptCount.ShouldBe(attempts, network.Timeline);
        mails.Calls.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_call_may_take_longer_than_the_default_timeout_of_its_parent()
    {
        await using var network = await StartAsync(
            context => context.CallAsync<int>("work", 300, new TaskCallOptions { Timeout = TimeSpan.FromHours(6) }), net => net.AddAgent<Shop>());
        var task = await network.SubmitAsync<int>("run");

        (await task.ResultAsync()).ShouldBe(300);
        (await task.GetAsync()).AttemptCount.ShouldBe(1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_limit_holds_after_a_call_and_the_wait_for_it_loses_no_race(bool races)
    {
        var (gate, users, most) = (new Lock(), 0, 0);
        TimeProvider? clock = null;
        var options = With("AgentNet:Tasks:Limits:use", "2");
        options.Settings["AgentNet:Tasks:KeepLimitsAfterCalls"] = "true";
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent<Shop>().AddAgent("user", "use", UseAsync), options);
        clock = network.Clock;

        var tasks = new List<TestTask<bool>>();
        for (var number = 0; number < 8; number++) tasks.Add(await network.SubmitAsync<bool>("use"));

        foreach (var task in tasks) (await task.ResultAsync()).ShouldBeTrue();
        most.ShouldBe(2);

        async Task<bool> UseAsync(TaskContext context)
        {
            var call = context.CallAsync<int>("work", 1);
            if (races && await Task.WhenAny(call, context.DelayAsync(TimeSpan.FromMinutes(2))) != call) return false;

            await call;
            await context.Steps.OnceAsync("use", async () =>
            {
                lock (gate) most = Math.Max(most, ++users);
                await Task.Delay(TimeSpan.FromMinutes(20), clock!);
                lock (gate) users--;
            });
            return true;
        }
    }

    private static TestNetworkOptions With(string setting, string value) => new() { StartTime = Monday, Settings = { [setting] = value } };

    [Agent("shop")]
    private sealed class Shop(TimeProvider clock)
    {
        [Capability("nest")]
        public async Task<string?> NestAsync(int depth, TaskContext context) =>
            depth == 0 ? await context.WaitForAsync<string>("paid", "17") : await context.CallAsync<string>("nest", depth - 1);

        [Capability("order")]
        public async Task<string> OrderAsync(TaskContext context)
        {
            await context.CallAsync<string>("mail", "ordered");
            return await context.CallAsync<string>("mail", await context.CallAsync<string>("nest", 1));
        }

        [Capability("race")]
        public Task<string> RaceAsync(TaskContext context) => context.FirstAsync(
            "payment",
            () => context.CallAsync<string>("nest", 1),
            async () =>
            {
                await context.DelayAsync(2 * Day);
                return "too late";
            });

        [Capability("both")]
        public Task BothAsync(TaskContext context) => Task.WhenAll(context.CallAsync<string>("nest", 0), context.CallAsync<int>("work", 5));

        [Capability("ask")]
        public Task<bool> AskAsync(TaskContext context) => context.ApproveAsync("Ship it?");

        [Capability("work")]
        public async Task<int> WorkAsync(int minutes)
        {
            await Task.Delay(TimeSpan.FromMinutes(minutes), clock);
            return minutes;
        }
    }
}
