using AgentNet.Retries;
using static AgentNet.Testing.Tests.Networks;

namespace AgentNet.Testing.Tests.Sagas;

/// <summary>Undos that fail or that an update has changed, and retries of tasks that were undone.</summary>
public sealed class FailedUndoTests : SagaTest
{
    private bool _isBankClosed = true;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_undo_that_keeps_failing_holds_the_task_until_it_is_retried(bool isCall)
    {
        var task = await HoldAsync(isCall);
        (await task.GetAsync()).Problem.Message.ShouldMatch(@"^The undo of 'b' has failed: .*The bank is closed.*\(undo-failed\)$");

        _isBankClosed = false;
        await Retries.RetryAsync(task.Id);

        (await FailureOfAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("a b c -c -b -a");
    }

    [Fact]
    public async Task An_operator_can_skip_an_undo_whose_work_a_retry_then_keeps()
    {
        var task = await HoldAsync(isCall: false);
        var skip = new RetryOptions { SkipUndo = true };

        (await Should.ThrowAsync<AgentNetException>(Retries.RetryAsync(task.Id, skip))).Code.ShouldBe("confirmation-needed");
        (await Retries.RetryAsync(task.Id, skip with { Confirm = true })).NotUndone.Select(work => work.Name).ShouldBe(["b"]);

        (await FailureOfAsync(task)).ShouldBe("cancelled");
        (await HistoryOfAsync(task)).ShouldBe(["a undone", "b undo skipped", "c undone", "go/1"]);
        await Retries.RetryAsync(task.Id);
        await Network.AdvanceAsync(Day);
        Effects.ShouldBe("a b c -c -a a c");
    }

    [Fact]
    public async Task An_operator_can_end_a_task_without_its_remaining_undos()
    {
        var task = await HoldAsync(isCall: false);

        (await Retries.RetryAsync(task.Id, new RetryOptions { GiveUp = true, Confirm = true })).NotUndone.Select(work => work.Name).ShouldBe(["b", "a"]);

        (await FailureOfAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("a b c -c");
    }

    [Fact]
    public async Task Only_a_task_that_undoes_its_work_can_be_given_up()
    {
        var task = await StartAsync(context => context.WaitForAsync("go", "1"));

        (await Should.ThrowAsync<AgentNetException>(Retries.RetryAsync(task.Id, new RetryOptions { GiveUp = true }))).Code.ShouldBe("invalid-request");
    }

    [Fact]
    public async Task A_retry_does_again_what_was_undone_and_can_undo_it_again()
    {
        var task = await StartAsync(async context =>
        {
            await StepAsync(context, "a");
            await context.CallAsync<string>("do", "mail");
            await CallAsync(context, "b");
            await context.WaitForAsync("go", "1");
        });
        await CancelAsync(task);

        var plan = await Retries.RetryAsync(task.Id);
        plan.Undone.Select(work => work.Number).ShouldBe([1, 3]);
        var second = Network.GetTask<string>(plan.RetryId);
        await second.GetAsync();
        await CancelAsync(second);
        var third = Network.GetTask<string>((await Retries.RetryAsync(second.Id)).RetryId);
        await Network.SignalAsync("go", "1");

        (await third.ResultAsync()).ShouldBe("done");
        Effects.ShouldBe("a mail b -b -a a b -b -a a b");
    }

    [Fact]
    public async Task An_update_may_add_an_undo_to_finished_work_and_steps_without_a_result()
    {
        var task = await StartAsync(async context =>
        {
            await context.Steps.OnceAsync("a", () => Do("a"));
            await context.DelayAsync(Day);
            await context.WaitForAsync("go", "1");
        });
        Method = async context =>
        {
            await StepAsync(context, "a");
            await context.DelayAsync(Day);
            await StepAsync(context, "b");
            await context.WaitForAsync("go", "1");
        };
        await Network.AdvanceAsync(2 * Day);
        Method = async context =>
        {
            await StepAsync(context, "a");
            await context.Steps.OnceAsync("new", () => (Task)Do("new"));
            await context.DelayAsync(Day);
            await StepAsync(context, "b");
            await context.WaitForAsync("go", "1");
        };

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("a b -b -a");
    }

    [Theory]
    [InlineData("removed", "names none")]
    [InlineData("renamed", "does not get to it")]
    [InlineData("added", "waits for the result of 'new'")]
    public async Task An_update_that_hides_an_undo_holds_the_task_until_the_earlier_version_is_back(string change, string reason)
    {
        var task = await StartAsync(OriginalAsync);
        Method = async context =>
        {
            if (change == "added") await context.Steps.OnceAsync("new", () => Do("new"));
            await (change == "removed" ? context.Steps.OnceAsync("a", () => Do("a")) : StepAsync(context, change == "added" ? "a" : "other"));
            await context.WaitForAsync("go", "1");
        };

        (await CancelAsync(task)).ShouldBe("held");
        (await task.GetAsync()).Problem.Message.ShouldContain(reason);

        Method = OriginalAsync;
        await Retries.RetryAsync(task.Id);
        (await FailureOfAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("a -a");

        async Task OriginalAsync(TaskContext context)
        {
            await StepAsync(context, "a");
            await context.WaitForAsync("go", "1");
        }
    }

    [Fact]
    public async Task A_replay_that_crashes_or_fails_outside_of_its_steps_is_made_again()
    {
        var runs = 0;
        var task = await StartAsync(async context =>
        {
            if (++runs == 2) context.TaskHistory.Abandon();
            if (runs == 3) throw new IOException();

            await StepAsync(context, "a");
            await context.WaitForAsync("go", "1");
        });

        (await CancelAsync(task)).ShouldBe("cancelled");
        Effects.ShouldBe("a -a");
    }

    private async Task<TestTask<string>> HoldAsync(bool isCall)
    {
        var task = await StartAsync(
            async context =>
            {
                await StepAsync(context, "a");
                await context.Steps.OnceAsync("b", () => Do("b"), undo: done => isCall ? context.CallAsync<string>("refund", done) : RefundAsync(done));
                await StepAsync(context, "c");
                await context.WaitForAsync("go", "1");
            },
            more: net => net.AddAgent("bank", "refund", (string done) => RefundAsync(done)));

        (await CancelAsync(task)).ShouldBe("held");
        Effects.ShouldBe("a b c -c");
        return task;
    }

    private Task<string> RefundAsync(string done) => _isBankClosed ? throw new InvalidOperationException("The bank is closed.") : Undo(done);
}
