using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tests.History;

/// <summary>Delays, signals, and races between them.</summary>
public sealed class WaitTests(HistoryNode node, WarningNode warningNode) : IClassFixture<HistoryNode>, IClassFixture<WarningNode>
{
    private static readonly TimeSpan Nap = TimeSpan.FromMilliseconds(700);

    [Fact]
    public async Task A_lone_wait_throws_when_the_task_falls_asleep_and_several_do_not()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            try
            {
                await task.SleepAsync(context);
                await Task.WhenAny(task.SleepAsync(context), context.DelayAsync(Scenario.Day));
                return null;
            }
            finally
            {
                await task.DoAsync($"finally {task.Runs}");
            }
        });
        await task.WakeAsync();
        var sleeping = await task.UntilAsync(info => info.AttemptCount == 2 && info.AsleepSince > 0);
        await task.WakeAsync();

        (sleeping.RetryAt - sleeping.AsleepSince).ShouldBeInRange((long)Scenario.Day.TotalMilliseconds - 60_000, (long)Scenario.Day.TotalMilliseconds + 60_000);
        await task.ShouldCompleteAsync("finally 1", "finally 3");
    }

    [Theory]
    [InlineData("call")]
    [InlineData("signal")]
    public async Task The_winner_of_WhenAny_wins_again_after_the_loser_has_ended(string kind)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            if (kind == "signal") await context.SignalAsync("paid", task.Id);
            var (limit, first) = (context.DelayAsync(4 * Nap), kind == "call" ? task.CallAsync(context, "call") : (Task)context.WaitForAsync("paid", task.Id));
            await task.CallAsync(context, await Task.WhenAny(limit, first) == first ? "ship" : "cancel");
            await limit;
            await task.SleepAsync(context);
            return null;
        });
        await task.UntilAsync(info => info.AwaitedSignals.Contains($"wake/{task.Id}"));
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.Count(effect => effect is "ship" or "cancel").ShouldBe(1);
    }

    [Fact]
    public async Task Each_branch_keeps_its_delay_in_whatever_order_they_arrive()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var firstArrival = new TaskCompletionSource();
            await Task.WhenAny(BranchAsync("late", Scenario.Day, arrivesLast: task.Runs == 1), BranchAsync("soon", Nap, arrivesLast: task.Runs > 1));
            return null;

            async Task BranchAsync(string name, TimeSpan time, bool arrivesLast)
            {
                if (arrivesLast) await firstArrival.Task;
                var delay = context.DelayAsync(time);
                firstArrival.TrySetResult();
                await delay;
                await task.CallAsync(context, name);
            }
        });

        await task.ShouldCompleteAsync("soon");
    }

    [Fact]
    public async Task A_delay_of_random_length_or_until_a_time_is_waited_for_once()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            for (var round = 0; round < 2; round++) await context.DelayAsync(Nap + TimeSpan.FromTicks(Random.Shared.Next(10_000)));
            await context.DelayAsync(context.GetUtcNow() + Nap - DateTimeOffset.UtcNow);
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync();
        (await node.Network.Get<HistoryStore>().ReadAsync(TestProfile.Stored(task.Id), default)).Summarize().Count(operation => operation.Kind == "delay").ShouldBe(3);
    }

    [Fact]
    public async Task A_delay_that_is_added_where_a_task_has_been_does_not_keep_it_longer()
    {
        var shorter = await node.StartAsync(async (context, task) =>
        {
            if (task.IsUpdated) await context.DelayAsync(TimeSpan.FromMilliseconds(10));
            await Task.WhenAny(task.SleepAsync(context), context.DelayAsync(Scenario.Day));
            return null;
        });
        var longer = await node.StartAsync(async (context, task) =>
        {
            if (task.IsUpdated) await context.DelayAsync(Scenario.Day);
            await context.DelayAsync(TimeSpan.FromMilliseconds(10));
            await task.SleepAsync(context);
            return null;
        });
        await Task.WhenAll(shorter.WakeAsync(update: true), longer.WakeAsync(update: true));

        await shorter.ShouldCompleteAsync();
        await longer.ShouldCompleteAsync();
    }

    [Fact]
    public async Task A_wait_without_a_limit_waits_for_its_signal()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var paid = context.WaitForAsync<int>("paid", task.Id, Timeout.InfiniteTimeSpan);
            return await Task.WhenAny(context.DelayAsync(Timeout.InfiniteTimeSpan), context.DelayAsync(TimeSpan.MaxValue), paid) == paid ? await paid : "cancelled";
        });
        await task.UntilAsleepAsync();
        await task.SignalAsync("paid", 80);

        (await task.ResultAsync()).ShouldBe("80");
    }

    [Fact]
    public async Task A_wait_that_has_lost_leaves_its_signal_to_the_next_round()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            while (true)
            {
                var (message, stop) = (context.WaitForAsync<string>("message", task.Id), context.WaitForAsync("stop", task.Id));
                if (await Task.WhenAny(message, stop) == stop) return "stopped";
                await task.CallAsync(context, (await message)!);
            }
        });
        task.Worker = async (_, _) =>
        {
            await task.SignalAsync("stop");
            await Task.Delay(3 * node.Times.PollInterval);
            return "";
        };
        await task.SignalAsync("message", "hello");

        (await task.ShouldCompleteAsync("hello")).ShouldBe("stopped");
    }

    [Fact]
    public async Task The_losers_of_FirstAsync_take_no_signals_also_in_a_pause()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            while (await context.FirstAsync("next", () => context.WaitForAsync<string>("message", task.Id), () => context.WaitForAsync<string>("stop", task.Id)) is not "stop" and var text)
            {
                await task.CallAsync(context, text!);
                await task.SleepAsync(context);
            }

            return "stopped";
        });
        await task.SignalAsync("message", "hello");
        (await task.UntilAsync(info => info.AwaitedSignals.Contains($"wake/{task.Id}"))).AwaitedSignals.ShouldHaveSingleItem();
        await task.SignalAsync("stop", "stop");
        await task.WakeAsync();

        (await task.ShouldCompleteAsync("hello")).ShouldBe("stopped");
    }

    [Fact]
    public async Task FirstAsync_cancels_the_sub_tasks_of_its_losers()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var winner = await context.FirstAsync("answer", async () => (await context.AskPersonAsync("Ship it?")).Text, () => context.WaitForAsync<string>("withdrawn", task.Id)!);
            await task.SleepAsync(context);
            return winner;
        });
        var question = new FindTasks { ParentId = task.Id, Limit = 1 };
        await Wait.UntilAsync(() => node.Tasks.FindAsync(question), found => found.Count > 0);
        await task.SignalAsync("withdrawn", "withdrawn");
        await task.UntilAsync(info => info.AwaitedSignals.Any(signal => signal.Contains("wake/")));

        (await node.Tasks.FindAsync(question)).Single().State.ShouldBe(TaskState.Cancelled);
        await task.WakeAsync();
        (await task.ShouldCompleteAsync()).ShouldBe("withdrawn");
    }

    [Fact]
    public async Task A_step_or_a_branch_that_works_keeps_the_task_awake()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await Task.WhenAny(context.DelayAsync(Scenario.Day), context.Steps.OnceAsync("slow", SlowAsync));
            return await context.FirstAsync("request", SlowAsync, () => context.WaitForAsync<string>("never", task.Id)!);

            static async Task<string> SlowAsync()
            {
                await Task.Delay(300);
                return "answered";
            }
        });

        (await task.ShouldCompleteAsync()).ShouldBe("answered");
        task.Runs.ShouldBe(1);
    }

    [Fact]
    public async Task A_swallowed_sleep_gets_a_warning_and_its_result_does_not_count()
    {
        var task = await warningNode.StartAsync(async (context, task) => await context.Steps.OnceAsync("wait", async () =>
        {
            try
            {
                await task.SleepAsync(context);
                return "woken";
            }
            catch (Exception)
            {
                return "gave up";
            }
        }));
        await task.WakeAsync();

        (await task.ResultAsync()).ShouldBe("woken");
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("sleep-swallowed");
    }

    [Fact]
    public async Task A_loop_that_swallows_the_sleep_ends()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            while (true)
            {
                try
                {
                    await task.SleepAsync(context);
                    return null;
                }
                catch (Exception)
                {
                    // Tries again without end.
                }
            }
        });
        await task.WakeAsync();

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("sleep-swallowed");
    }

    [Fact]
    public async Task An_attempt_that_times_out_cancels_what_it_waits_for()
    {
        var task = await node.StartAsync(
            async (context, task) =>
            {
                task.Worker = (_, sub) => new TaskCompletionSource<string>().Task.WaitAsync(sub.CancellationToken);
                await Assert.ThrowsAnyAsync<OperationCanceledException>(() => context.Steps.OnceAsync("slow", () => task.CallAsync(context, "slow")));
                await task.DoAsync("cancelled");
                throw new OperationCanceledException();
            },
            request => (request.Timeout, request.MaxRetries) = (1000, 0));

        await task.UntilAsync(info => info.State == TaskState.TimedOut);
        await Wait.UntilAsync(() => task.Effects, effects => effects.Contains("cancelled"));
    }
}
