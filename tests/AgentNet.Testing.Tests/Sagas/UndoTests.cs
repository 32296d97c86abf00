using AgentNet.Messages;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests.Sagas;

public sealed class UndoTests : SagaTest
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task An_order_that_is_cancelled_while_it_sleeps_is_undone_in_reverse_order()
    {
        var order = await StartAsync(OrderAsync);
        (await order.GetAsync()).AsleepSince.ShouldBePositive();

        (await CancelAsync(order)).ShouldBe("cancelled");

        Effects.ShouldBe("reserve charge label -label -charge -reserve");
        (await HistoryOfAsync(order)).ShouldBe(["reserve undone", "do undone", "label undone", "packed/1"]);
        order.Timeline.ShouldContain("'label' is undone.");
    }

    [Fact]
    public async Task An_order_that_completes_undoes_nothing()
    {
        var order = await StartAsync(OrderAsync);
        await Network.SignalAsync("packed", "1");

        (await order.ResultAsync()).ShouldBe("done");
        Effects.ShouldBe("reserve charge label ship");
    }

    [Fact]
    public async Task An_order_is_undone_when_its_deadline_passes()
    {
        var order = await StartAsync(OrderAsync, task => task.Deadline = (Network.Clock.GetUtcNow() + Day).ToUnixTimeMilliseconds());

        (await FailureOfAsync(order)).ShouldBe("deadline-passed");
        Effects.ShouldBe("reserve charge label -label -charge -reserve");
    }

    [Fact]
    public async Task A_task_is_undone_once_after_its_last_retry_and_a_step_that_has_thrown_is_not()
    {
        var task = await StartAsync(
            async context =>
            {
                await StepAsync(context, "a");
                await context.Steps.OnceAsync<string>("b", async () => throw new InvalidOperationException(await Do("b")), undo: Undo);
            },
            task => task.MaxRetries = 1);

        (await FailureOfAsync(task)).ShouldBe("agent-error");
        Effects.ShouldBe("a b b -a");
    }

    [Theory]
    [InlineData(0, "a try -a")]
    [InlineData(3, "a try try b -b -a")]
    public async Task A_step_with_retries_is_undone_only_if_a_try_has_succeeded(int days, string effects)
    {
        var options = new StepOptions { RetryDelay = Day, MaxRetryDelay = Day };
        var task = await StartAsync(async context =>
        {
            await StepAsync(context, "a");
            await context.Steps.OnceAsync(
                "b", async () => await Do("try") == "try" && Effects == "a try" ? throw new IOException() : await Do("b"), Undo, options);
            await context.WaitForAsync("never", "1");
        });
        await Network.AdvanceAsync(days * Day);

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe(effects);
        task.Timeline.ShouldNotContain("undo-uncertain");
    }

    [Fact]
    public async Task A_try_that_fails_after_the_cancel_is_the_last_one()
    {
        var task = await StartAsync(async context =>
        {
            await StepAsync(context, "a");
            await context.Steps.OnceAsync<string>("b", async () => throw new IOException(await SlowAsync("try", Second)), Undo, new StepOptions());
        });

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("a try -a");
    }

    [Theory]
    [InlineData(true, "fast slow -slow")]
    [InlineData(false, "fast slow")]
    public async Task A_task_waits_for_the_running_step_of_a_loser(bool finishes, string effects)
    {
        var task = await StartAsync(context => context.FirstAsync(
            "race",
            () => context.Steps.OnceAsync("fast", () => SlowAsync("fast", Second)),
            () => context.Steps.OnceAsync(
                "slow",
                async () =>
                {
                    var done = await SlowAsync("slow", 5 * Second);
                    if (!finishes) await context.DelayAsync(Day);
                    return done;
                },
                undo: Undo)));

        (await task.ResultAsync()).ShouldBe("done");

        Effects.ShouldBe(effects);
        task.Timeline.Contains("undo-uncertain", StringComparison.Ordinal).ShouldBe(!finishes);
    }

    [Fact]
    public async Task Work_after_a_failure_that_is_thrown_again_is_undone()
    {
        var task = await StartAsync(
            async context =>
            {
                try
                {
                    await context.Steps.OnceAsync("fails", () => Task.FromException(new InvalidOperationException()));
                }
                catch (InvalidOperationException)
                {
                    await StepAsync(context, "fallback");
                    throw;
                }
            },
            task => task.MaxRetries = 0);

        (await FailureOfAsync(task)).ShouldBe("agent-error");
        Effects.ShouldBe("fallback -fallback");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_step_that_finishes_after_a_cancel_or_timeout_is_undone_and_nothing_follows_it(bool isCancelled)
    {
        var task = await StartAsync(
            async context =>
            {
                await context.Steps.OnceAsync("slow", () => SlowAsync("slow", 60 * Second), undo: Undo);
                await context.Steps.OnceAsync("next", () => Do("next"));
            },
            task => (task.Timeout, task.MaxRetries) = (isCancelled ? 0 : 1000, 0));

        (await (isCancelled ? CancelAsync(task) : FailureOfAsync(task))).ShouldBe(isCancelled ? "cancelled" : "timed-out");
        Effects.ShouldBe("slow -slow");
    }

    [Theory]
    [InlineData(5, "a slow -slow -a", "slow undone")]
    [InlineData(60, "a -a", "slow unfinished, not undone")]
    public async Task The_token_of_a_running_step_is_cancelled_only_after_a_while(int seconds, string effects, string history)
    {
        var task = await StartAsync(async context =>
        {
            await StepAsync(context, "a");
            await context.Steps.OnceAsync("slow", () => SlowAsync("slow", seconds * Second, context.CancellationToken), undo: Undo);
        });

        (await CancelAsync(task)).ShouldBe("cancelled");

        Effects.ShouldBe(effects);
        (await HistoryOfAsync(task))[1].ShouldBe(history);
        task.Timeline.Contains("undo-uncertain", StringComparison.Ordinal).ShouldBe(seconds == 60);
    }

    [Fact]
    public async Task A_sub_task_that_finishes_after_the_cancel_is_undone()
    {
        var task = await StartAsync(
            context => context.CallAsync<string>("slow", "charge", undo: Undo),
            more: net => net.AddAgent("slow", "slow", (string effect, CancellationToken stop) => SlowAsync(effect, 60 * Second, stop)));

        await task.CancelAsync();
        (await task.GetAsync()).ShouldSatisfyAllConditions(open => open.IsUndoing.ShouldBeTrue(), open => open.State.ShouldBe(TaskState.Pending));

        (await FailureOfAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("charge -charge");
    }

    [Theory]
    [InlineData("0.2")]
    [InlineData("0.3")]
    public async Task A_sleeping_sub_task_is_undone_before_its_parents(string defaults)
    {
        var task = await StartAsync(
            async context =>
            {
                await StepAsync(context, "a");
                await context.CallAsync<string>("middle", "", undo: Undo);
            },
            more: net => net
                .AddAgent("middle", "middle", (string _, TaskContext context) => context.CallAsync<string>("inner", ""))
                .AddAgent("inner", "inner", async (string _, TaskContext context) =>
                {
                    await context.Steps.OnceAsync("b", () => Do("b"), undo: async done =>
                    {
                        await context.DelayAsync(Day);
                        await Undo(done);
                    });
                    await context.WaitForAsync("never", "1");
                    return "inner";
                }),
            defaults: defaults);

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("a b -b -a");
    }

    [Fact]
    public async Task A_held_task_is_undone_when_it_is_cancelled()
    {
        var runs = 0;
        var task = await StartAsync(async context =>
        {
            await context.CallAsync<string>("do", $"mail{++runs}");
            await StepAsync(context, "a");
            await context.DelayAsync(Day);
        });
        (await FailureOfAsync(task)).ShouldBe("held");

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("mail1 a -a");
    }

    [Fact]
    public async Task Each_item_of_a_parallel_loop_is_undone_with_its_own_result_and_steps()
    {
        var task = await StartAsync(async context =>
        {
            await Task.WhenAll(Enumerable.Range(1, 20).Select(item => context.Steps.EachAsync(
                "pay", () => Do($"{item}"), undo: paid => context.Steps.OnceAsync("refund", () => Undo(paid)), key: $"{item}")));
            throw new PermanentTaskException("no-stock", "Sold out.");
        });

        (await FailureOfAsync(task)).ShouldBe("no-stock");
        Effects.Split(' ').Select(int.Parse).Order().ShouldBe(Enumerable.Range(-20, 41).Where(item => item != 0));
    }

    [Fact]
    public async Task Items_of_a_throttled_loop_are_undone_although_they_come_in_another_order()
    {
        var runs = 0;
        var task = await StartAsync(async context =>
        {
            var places = new SemaphoreSlim(1);
            await Task.WhenAll((++runs == 1 ? "123456" : "654321").Select(async item =>
            {
                await places.WaitAsync();
                try
                {
                    await context.Steps.EachAsync("pay", () => SlowAsync($"{item}", 2 * Second), undo: Undo, key: $"{item}");
                }
                finally
                {
                    places.Release();
                }
            }));
        });
        await Network.AdvanceAsync(5 * Second);

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("1 2 3 -3 -2 -1");
    }

    [Theory]
    [InlineData(true, "cheap dear ship -dear")]
    [InlineData(false, "cheap dear ship -ship -dear -cheap")]
    public async Task The_loser_of_a_race_is_undone_even_if_the_task_completes(bool completes, string effects)
    {
        var task = await StartAsync(async context =>
        {
            await context.FirstAsync("hotel", () => BookAsync("cheap", before: 1, after: 3), () => BookAsync("dear", before: 2, after: 9));
            await StepAsync(context, "ship");
            await context.DelayAsync(Day);
            if (!completes) throw new PermanentTaskException("no-flight", "Sold out.");

            async Task<string> BookAsync(string hotel, int before, int after)
            {
                await context.DelayAsync(before * Day, $"before {hotel}");
                await StepAsync(context, hotel);
                await context.DelayAsync(after * Day, $"after {hotel}");
                return hotel;
            }
        });

        (completes ? await task.ResultAsync() : await FailureOfAsync(task)).ShouldBe(completes ? "done" : "no-flight");
        Effects.ShouldBe(effects);
    }

    [Fact]
    public async Task An_undo_inside_a_step_is_refused_before_its_work()
    {
        var task = await StartAsync(context => context.Steps.OnceAsync("outer", () => StepAsync(context, "inner")));

        (await FailureOfAsync(task)).ShouldBe("invalid-request");
        Effects.ShouldBe("");
    }

    [Fact]
    public async Task Starting_over_keeps_the_work_of_earlier_rounds()
    {
        await StartNetworkAsync(net => net.AddAgent("counter", "count", async (int round, TaskContext context) =>
        {
            await StepAsync(context, $"round{round}");
            if (round == 1) await context.StartOverAsync(2);
            await context.WaitForAsync("never", "1");
            return "done";
        }));
        var task = await Network.SubmitAsync<string>("count", 1);
        await Network.AdvanceAsync(Day);

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("round1 round2 -round2");
    }

    [Fact]
    public async Task Starting_over_warns_of_losers_that_stay_done()
    {
        await StartNetworkAsync(net => net.AddAgent("counter", "count", async (int round, TaskContext context) =>
        {
            if (round == 2) return "done";

            await context.FirstAsync("race", () => EndAfterAsync(Task.CompletedTask, 1), () => EndAfterAsync(StepAsync(context, "loser"), 2));
            await context.StartOverAsync(2);
            return "never";

            async Task<int> EndAfterAsync(Task work, int days)
            {
                await work;
                await context.DelayAsync(days * Day);
                return days;
            }
        }));
        var task = await Network.SubmitAsync<string>("count", 1);

        (await task.ResultAsync()).ShouldBe("done");
        task.Timeline.ShouldContain("warning undo-dropped");
    }

    [Fact]
    public async Task Typed_calls_are_undone()
    {
        await StartNetworkAsync(net => net.AddAgent<Bank>().AddAgent("runner", "run", async (TaskContext context) =>
        {
            await context.CallAsync((Bank bank) => bank.ChargeAsync(5), undo: receipt => Undo(receipt.Id));
            await context.CallAsync((Bank bank) => bank.Block(6), undo: () => Undo("block"));
            await context.CallAsync<Receipt>("charge", 7, receipt => Undo(receipt.Id));
            await context.WaitForAsync("never", "1");
            return "done";
        }));

        await CancelAsync(await Network.SubmitAsync<string>("run"));

        Effects.ShouldBe("-r7 -block -r5");
    }

    private async Task OrderAsync(TaskContext context)
    {
        await StepAsync(context, "reserve");
        await CallAsync(context, "charge");
        await context.Steps.OnceAsync("label", () => (Task)Do("label"), undo: () => Undo("label"));
        await context.WaitForAsync("packed", "1");
        await StepAsync(context, "ship");
    }

    private async Task<string> SlowAsync(string effect, TimeSpan time, CancellationToken stop = default)
    {
        await Task.Delay(time, Network.Clock, stop);
        return await Do(effect);
    }

    public sealed record Receipt(string Id);

    [Agent("bank")]
    public sealed class Bank
    {
        [Capability("charge")]
        public Task<Receipt> ChargeAsync(int amount) => Task.FromResult(new Receipt($"r{amount}"));

        [Capability("block")]
        public void Block(int amount) => ArgumentOutOfRangeException.ThrowIfNegative(amount);
    }
}
