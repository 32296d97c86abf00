using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.People;

namespace AgentNet.Tests.History;

/// <summary>The settings of the template: tasks are held instead of repeating work, and questions sleep.</summary>
[Trait("Suite", "Smoke")]
public sealed class HoldTests(HoldingNode node) : IClassFixture<HoldingNode>
{
    [Theory]
    [InlineData(true, new[] { "charge" })]
    [InlineData(false, new[] { "charge", "charge" })]
    public async Task A_changed_call_holds_its_task_until_an_operator_decides(bool reuse, string[] effects)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "charge", new { Order = 17, Id = Guid.NewGuid() });
            if (task.Runs == 1) await Scenario.CrashAsync(context);
            await task.SleepAsync(context);
            return null;
        });

        (await task.UntilHeldAsync()).ShouldContain("$.data.Id");
        await task.ReleaseAsync();
        (await task.UntilAsync(info => info.IsHeld)).ShouldSatisfyAllConditions(info => info.State.ShouldBe(TaskState.Pending), info => info.Failures.ShouldBe(0));
        task.Effects.ShouldBe(["charge"]);

        await task.ReleaseAsync(reuse);
        await task.WakeAsync();
        await task.UntilAsync(info => reuse ? info.State == TaskState.Completed : info.IsHeld);
        task.Effects.ShouldBe(effects);
    }

    [Fact]
    public async Task A_list_that_gets_shorter_needs_keys()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await context.CallAsync<string>("work", task.Job($"charge {task.Runs}"), key: $"order {task.Runs}");
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync("charge 1", "charge 2");
    }

    [Fact]
    public async Task A_step_name_that_is_used_twice_holds_the_task_until_the_code_is_corrected()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            foreach (var person in (string[])["ann", "ben", "cy"])
                await (task.IsUpdated ? context.Steps.EachAsync("mail", () => task.DoAsync(person)) : context.Steps.OnceAsync("mail", () => task.DoAsync(person)));
            return null;
        });
        (await task.UntilHeldAsync()).ShouldEndWith("(step-name-reused)");
        task.IsUpdated = true;
        await task.ReleaseAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe(["ann", "ben", "cy"]);
    }

    [Fact]
    public async Task A_task_is_held_only_when_its_running_steps_are_stored()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var slow = context.Steps.OnceAsync("slow", async () =>
            {
                await task.DoAsync("slow");
                await Task.Delay(500);
                return 0;
            });
            await Wait.UntilAsync(() => task.Effects, effects => effects.Contains("slow"));
            await context.Steps.OnceAsync("lossy", () => Task.FromResult<object>(new Bill(1)));
            return await slow;
        });

        (await task.UntilHeldAsync()).ShouldEndWith("(result-unreadable)");
        (await node.Network.Get<HistoryStore>().ReadAsync(TestProfile.Stored(task.Id), default)).Summarize().ShouldAllBe(operation => operation.State == "completed");
        await task.ReleaseAsync();
        await task.ReleaseAsync(reuse: true);
        await task.ResultAsync();
        task.Effects.ShouldBe(["slow"]);
    }

    [Fact]
    public async Task The_result_of_a_call_that_loses_a_field_holds_the_task()
    {
        var task = await node.StartAsync(async (context, _) => (await context.CallAsync<ReplayTests.Basket>("basket", null)).Items.Count);

        (await task.UntilHeldAsync()).ShouldContain("$.items cannot be read back");
    }

    [Fact]
    public async Task A_swallowed_sleep_holds_the_task()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await task.SleepAsync(context).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        });

        (await task.UntilHeldAsync()).ShouldEndWith("(sleep-swallowed)");
    }

    [Fact]
    public async Task The_loser_of_a_race_that_lets_the_task_sleep_during_another_await_does_not_hold_it()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var loser = task.SleepAsync(context);
            await Task.WhenAny(loser, task.CallAsync(context, "winner"));
            await Wait.UntilAsync(() => loser.IsCompleted, hasEnded => hasEnded);
            return null;
        });
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe(["winner"]);
    }

    [Fact]
    public async Task A_step_that_has_lost_its_race_and_ends_while_the_task_falls_asleep_does_not_hold_it()
    {
        var (begun, asleep) = (new TaskCompletionSource(), new TaskCompletionSource());
        var task = await node.StartAsync(async (context, task) =>
        {
            await context.FirstAsync("race", () => context.Steps.OnceAsync("slow", LoseAsync), () => context.Steps.OnceAsync("fast", WinAsync));
            try
            {
                await task.SleepAsync(context);
                return null;
            }
            finally
            {
                if (asleep.TrySetResult()) await Task.Delay(100);
            }
        });
        await task.UntilAsleepAsync();
        await task.WakeAsync();

        await task.ShouldCompleteAsync();

        async Task<int> LoseAsync()
        {
            begun.SetResult();
            await asleep.Task;
            return 1;
        }

        async Task<int> WinAsync()
        {
            await begun.Task;
            return 2;
        }
    }

    [Fact]
    public async Task A_caught_failure_stays_whatever_the_code_throws_later()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await FailureTests.PayAsync(context, task);
            return task.Runs == 1 ? throw new FormatException() : null;
        });

        await task.ShouldCompleteAsync("invoice");
    }

    [Fact]
    public async Task A_task_sleeps_while_it_waits_for_a_person()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "charge");
            return await context.ApproveAsync("Ship it?") && await context.ApproveAsync("Ship it?");
        });
        var inbox = node.Network.Get<InboxClient>();
        foreach (var attempt in (int[])[1, 2])
        {
            await task.UntilAsync(info => info is { AsleepSince: > 0, AsksPersonSince: > 0 } && info.AttemptCount == attempt);
            await inbox.AnswerAsync((await inbox.GetAsync(task.Id)).Single().Id, "yes");
        }

        (await task.ShouldCompleteAsync("charge")).ShouldBe("True");
        task.Runs.ShouldBe(3);
    }

    private sealed record Bill(int Amount);
}
