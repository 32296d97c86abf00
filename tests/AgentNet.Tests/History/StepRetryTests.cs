using AgentNet.Messages;

namespace AgentNet.Tests.History;

/// <summary>The retries of a step, and those of a task that makes progress.</summary>
public sealed class StepRetryTests(HoldingNode node) : IClassFixture<HoldingNode>
{
    private static readonly StepOptions Twice = new() { MaxRetries = 2, RetryDelay = TimeSpan.FromMilliseconds(1) };

    [Fact]
    public async Task A_step_is_retried_in_place_and_each_try_gets_the_same_ids()
    {
        var task = await node.StartAsync(async (context, task) => await context.Steps.OnceAsync(
            "charge",
            async () =>
            {
                await task.DoAsync($"{context.NewGuid()} {context.NewGuid()}");
                return task.Effects.Count < 3 ? throw new IOException() : 7;
            },
            Twice));

        (await task.ResultAsync()).ShouldBe("7");
        (task.Runs, task.Effects.Count).ShouldBe((1, 3));
        task.Effects.Distinct().ShouldHaveSingleItem().Split(' ').ShouldBeUnique();
    }

    [Fact]
    public async Task The_last_failure_ends_the_task_and_its_retry_has_all_tries_again()
    {
        var task = await node.StartAsync(async (context, task) =>
            await context.Steps.OnceAsync("charge", () => task.Effects.Count < 5 ? FailAsync(task) : task.DoAsync("paid"), Twice));

        var failed = await task.UntilAsync(info => info.State == TaskState.Failed);
        (failed.AttemptCount, task.Effects.Count).ShouldBe((1, 3));
        failed.Problem.Message.ShouldContain("503");

        await task.RetryAsync();
        await task.ShouldCompleteAsync("try", "try", "try", "try", "try", "paid");
    }

    [Fact]
    public async Task The_last_failure_is_still_final_after_a_sleep()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            try
            {
                return await context.Steps.OnceAsync("charge", () => FailAsync(task), Twice);
            }
            catch (IOException)
            {
                await task.SleepAsync(context);
                throw;
            }
        });
        await task.WakeAsync();

        await task.UntilAsync(info => info.State == TaskState.Failed);
        task.Effects.Count.ShouldBe(3);
    }

    [Fact]
    public async Task The_retry_for_a_sibling_does_not_give_a_step_further_tries()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var charge = context.Steps.OnceAsync("charge", () => FailAsync(task), Twice);
            await Task.WhenAny(charge);
            return task.Runs == 1 ? throw new FormatException() : await charge;
        });

        (await task.UntilAsync(info => info.State == TaskState.Failed)).AttemptCount.ShouldBe(2);
        task.Effects.Count.ShouldBe(3);
    }

    [Fact]
    public async Task A_long_backoff_sleeps_and_the_count_survives_it()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var charge = context.Steps.OnceAsync("charge", () => FailAsync(task), new StepOptions { RetryDelay = Scenario.Day });
            await Task.WhenAll(charge, task.SleepAsync(context));
            return null;
        });

        var sleeping = await task.UntilAsleepAsync();
        TimeSpan.FromMilliseconds(sleeping.RetryAt - sleeping.AsleepSince).ShouldBeInRange(Scenario.Day * 0.49, Scenario.Day * 1.01);
        await task.WakeAsync();

        (await task.UntilAsync(info => info is { AttemptCount: 2, AsleepSince: > 0, IsHeld: false })).Failures.ShouldBe(0);
        task.Effects.ShouldBe(["try"]);
    }

    [Fact]
    public async Task The_count_survives_a_crash()
    {
        var task = await node.StartAsync(async (context, task) => await context.Steps.OnceAsync(
            "charge",
            async () =>
            {
                if (task is { Runs: 1, Effects.Count: 2 }) await Scenario.CrashAsync(context);
                return await FailAsync(task);
            },
            Twice));

        await task.UntilAsync(info => info.State == TaskState.Failed);
        (task.Runs, task.Effects.Count).ShouldBe((2, 3));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_permanent_or_unwanted_exception_is_not_retried(bool isPermanent)
    {
        var task = await node.StartAsync(async (context, task) => await context.Steps.EachAsync<string>(
            "charge",
            async () => throw (await task.DoAsync("try") is { } && isPermanent ? new PermanentTaskException("declined", "No.") : new FormatException()),
            Twice with { ShouldRetry = error => error is not FormatException }));

        await task.UntilAsync(info => info.State == TaskState.Failed);
        task.Effects.ShouldBe(["try"]);
    }

    [Fact]
    public async Task A_try_that_has_made_a_call_is_retried_with_its_task_and_the_call_is_made_once()
    {
        var task = await node.StartAsync(async (context, task) => await context.Steps.OnceAsync(
            "order", async () => await task.CallAsync(context, "charge") + (task.Runs == 1 ? throw new IOException() : ""), Twice));

        await task.ResultAsync();
        task.Effects.ShouldBe(["charge"]);
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("step-not-retried");
    }

    [Fact]
    public void Options_refuse_negative_values_and_limit_the_delay()
    {
        Should.Throw<ArgumentOutOfRangeException>(() => new StepOptions { MaxRetries = -1 }).ParamName.ShouldBe("MaxRetries");
        Should.Throw<ArgumentOutOfRangeException>(() => new StepOptions { RetryDelay = Timeout.InfiniteTimeSpan }).ParamName.ShouldBe("RetryDelay");
        new StepOptions().DelayBefore(3).TotalSeconds.ShouldBeInRange(2, 4);
        new StepOptions().DelayBefore(int.MaxValue).TotalSeconds.ShouldBeInRange(30, 60);
        new StepOptions { RetryDelay = TimeSpan.Zero }.DelayBefore(int.MaxValue).ShouldBe(TimeSpan.Zero);
        new StepOptions { RetryDelay = TimeSpan.MaxValue }.DelayBefore(2).ShouldBeGreaterThan(TimeSpan.Zero);
    }

    [Fact]
    public async Task Eight_steps_that_each_fail_once_do_not_fail_their_task()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            for (var page = 1; page <= 8; page++)
                await context.Steps.OnceAsync($"page {page}", () => task.Runs == page ? throw new IOException() : task.DoAsync($"{page}"));
            return null;
        });

        await task.ShouldCompleteAsync("1", "2", "3", "4", "5", "6", "7", "8");
        (await task.GetAsync()).Failures.ShouldBe(8);
    }

    [Theory]
    [InlineData("a step that always fails")]
    [InlineData("a step with a new name in each attempt")]
    [InlineData("progress beside a step that always fails")]
    public async Task A_task_without_real_progress_fails_after_its_retries(string kind)
    {
        var plain = new WarningNode();
        await plain.InitializeAsync();
        try
        {
            var task = await plain.StartAsync(async (context, task) =>
            {
                await context.Steps.OnceAsync(kind.Contains("new name") ? $"load {task.Runs}" : "load", () => task.DoAsync("load"));
                var send = context.Steps.OnceAsync<string>("send", () => throw new IOException());
                await Task.WhenAny(send);
                for (var page = 0; kind.Contains("beside") && page < task.Runs; page++) await context.Steps.OnceAsync($"page {page}", () => Task.CompletedTask);
                return await send;
            });

            (await task.UntilAsync(info => info.State == TaskState.Failed)).AttemptCount.ShouldBe(4);
        }
        finally
        {
            await plain.DisposeAsync();
        }
    }

    private static async Task<string> FailAsync(Scenario task)
    {
        await task.DoAsync("try");
        throw new IOException("503");
    }
}
