using AgentNet.Retries;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests.Sagas;

/// <summary>Undos whose argument is not the same when it is read from JSON.</summary>
public sealed class ChangedResultTests : SagaTest
{
    private static readonly RetryOptions Reuse = new() { Reuse = true };

    private bool _isCorrected;

    [Theory]
    [InlineData("asleep")]
    [InlineData("held")]
    [InlineData("timed-out")]
    public async Task The_undo_is_held_until_an_operator_accepts_the_copy(string state)
    {
        var timesOut = state == "timed-out";
        var task = await StartAsync(
            async context =>
            {
                await ChargeAsync(context, TimeSpan.FromSeconds(timesOut ? 60 : 0));
                await context.DelayAsync(Day);
            },
            task => (task.Timeout, task.MaxRetries) = (timesOut ? 1000 : 0, 0));
        if (state == "held") (await FailureOfAsync(task)).ShouldBe("held");

        (await (timesOut ? FailureOfAsync(task) : CancelAsync(task))).ShouldBe("held");
        (await task.GetAsync()).Problem.Message.ShouldMatch(@"^The undo of 'charge' has failed: .*is not the same in a replay.*\(undo-failed\)$");
        await Retries.RetryAsync(task.Id);
        (await FailureOfAsync(task)).ShouldBe("held");

        _isCorrected = true;
        await Retries.RetryAsync(task.Id, Reuse);

        (await FailureOfAsync(task)).ShouldBe(timesOut ? "timed-out" : "cancelled");
        Effects.ShouldBe("charge -charge");
    }

    [Fact]
    public async Task A_result_that_has_held_its_first_run_holds_its_undo()
    {
        var task = await StartAsync(context => context.Steps.OnceAsync<Payment>(
            "charge", async () => new Card(await Do("charge")), undo: payment => payment is Card ? Undo(payment.Id) : Task.CompletedTask));
        (await FailureOfAsync(task)).ShouldBe("held");

        (await CancelAsync(task)).ShouldBe("held");

        (await task.GetAsync()).Problem.Message.ShouldMatch(@"a Card is stored as a Payment.*\(undo-failed\)$");
    }

    [Fact]
    public async Task Accepting_the_copy_for_a_later_undo_does_not_accept_it_for_its_own()
    {
        var task = await StartAsync(async context =>
        {
            await ChargeAsync(context, TimeSpan.Zero);
            await StepAsync(context, "label");
            await context.DelayAsync(Day);
        });
        (await CancelAsync(task)).ShouldBe("held");

        await Retries.RetryAsync(task.Id, Reuse);
        (await FailureOfAsync(task)).ShouldBe("held");
        await Retries.RetryAsync(task.Id, new RetryOptions { SkipUndo = true, Confirm = true });

        (await FailureOfAsync(task)).ShouldBe("cancelled");
        (await HistoryOfAsync(task))[..2].ShouldBe(["charge undo skipped", "label undone"]);
    }

    private Task<Payment[]> ChargeAsync(TaskContext context, TimeSpan time) => context.Steps.OnceAsync<Payment[]>(
        "charge",
        async () =>
        {
            await Task.Delay(time, Network.Clock);
            return [new Card(await Do("charge"))];
        },
        undo: payments => payments[0] is Card || _isCorrected ? Undo(payments[0].Id) : Task.CompletedTask);

    public record Payment(string Id);

    public sealed record Card(string Id) : Payment(Id);
}
