using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests.Sagas;

/// <summary>Steps and calls without an undo that are running when their saga is stopped.</summary>
public sealed class WorkWithoutUndoTests : SagaTest
{
    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Running_work_ends_before_the_first_undo_and_a_retry_keeps_it(bool isCall, bool isCancelled)
    {
        var task = await StartAsync(
            async context =>
            {
                await StepAsync(context, "charge");
                await (isCall ? context.CallAsync<string>("ship", "1") : context.Steps.OnceAsync("ship", () => ShipAsync(60)));
            },
            task => (task.Timeout, task.MaxRetries) = (isCancelled ? 0 : 1000, 0),
            net => net.AddAgent("shipper", "ship", (string _) => ShipAsync(60)));

        (await (isCancelled ? CancelAsync(task) : FailureOfAsync(task))).ShouldBe(isCancelled ? "cancelled" : "timed-out");

        Effects.ShouldBe("charge ship -charge");
        task.Timeline.ShouldContain("warning undo-missing");
        (await Retries.GetHistoryAsync(task.Id))[1].State.ShouldBe("completed");

        (await Network.GetTask<string>((await Retries.RetryAsync(task.Id)).RetryId).ResultAsync()).ShouldBe("done");
        Effects.ShouldBe("charge ship -charge charge");
    }

    [Theory]
    [InlineData(5, "charge ship -charge", "warning undo-missing")]
    [InlineData(60, "charge -charge", "warning undo-uncertain")]
    public async Task A_step_that_has_begun_before_the_first_undo_gets_the_same_grace(int seconds, string effects, string warning)
    {
        var task = await StartAsync(context => Task.WhenAll(
            context.Steps.OnceAsync("ship", () => ShipAsync(seconds, context.CancellationToken)),
            StepAsync(context, "charge")));

        (await CancelAsync(task)).ShouldBe("cancelled");

        Effects.ShouldBe(effects);
        task.Timeline.ShouldContain(warning);
    }

    [Fact]
    public async Task Work_that_has_ended_before_the_cancel_gets_no_warning()
    {
        var task = await StartAsync(async context =>
        {
            await StepAsync(context, "charge");
            await context.Steps.OnceAsync("mail", () => Do("mail"));
            await context.CallAsync<string>("do", "label");
            await context.Steps.OnceAsync("fails", () => Task.FromException(new IOException())).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await context.DelayAsync(Day);
        });

        (await CancelAsync(task)).ShouldBe("cancelled");

        Effects.ShouldBe("charge mail label -charge");
        task.Timeline.ShouldNotContain("warning");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_step_that_only_waits_gets_no_warning(bool isSignal)
    {
        var task = await StartAsync(async context =>
        {
            await StepAsync(context, "charge");
            await context.Steps.OnceAsync("wait", () => isSignal ? context.WaitForAsync("paid", "17") : context.DelayAsync(Day));
        });

        (await CancelAsync(task)).ShouldBe("cancelled");

        Effects.ShouldBe("charge -charge");
        task.Timeline.ShouldNotContain("warning");
    }

    [Fact]
    public async Task A_saga_that_completes_does_not_wait_for_a_loser_without_an_undo()
    {
        var task = await StartAsync(async context =>
        {
            await StepAsync(context, "charge");
            await context.FirstAsync(
                "race", () => context.Steps.OnceAsync("fast", () => ShipAsync(1)), () => context.Steps.OnceAsync("slow", () => ShipAsync(60)));
        });

        (await task.ResultAsync()).ShouldBe("done");
        Effects.ShouldBe("charge ship");
    }

    private async Task<string> ShipAsync(int seconds, CancellationToken stop = default)
    {
        await Task.Delay(TimeSpan.FromSeconds(seconds), Network.Clock, stop);
        return await Do("ship");
    }
}
