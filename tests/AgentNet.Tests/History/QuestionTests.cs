using AgentNet.People;

namespace AgentNet.Tests.History;

/// <summary>Questions keep their answers over updates, and leave the inbox when no code waits for them.</summary>
public sealed class QuestionTests(WarningNode node, StrictNode strict) : IClassFixture<WarningNode>, IClassFixture<StrictNode>
{
    [Fact]
    public async Task A_reworded_question_replaces_the_open_one()
    {
        var (task, old) = await AskAndUpdateAsync(node, (context, task) => context.ApproveAsync(task.IsUpdated ? "Please check: Pay?" : "Pay?"));

        var reworded = await UntilAskedAsync(node, task, "Please check: Pay?");
        (await Should.ThrowAsync<AgentNetException>(() => InboxOf(node).AnswerAsync(old.Id, "no"))).Code.ShouldBe("question-closed");
        await InboxOf(node).AnswerAsync(reworded.Id, "no");

        (await task.ResultAsync()).ShouldBe("False");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_no_to_the_earlier_wording_holds_the_task_until_an_operator_decides(bool reuse)
    {
        var (task, _) = await AskAndUpdateAsync(node, (context, task) => context.ApproveAsync(task.IsUpdated ? "Please check: Pay?" : "Pay?"), answer: "no");

        (await task.UntilHeldAsync()).ShouldContain("A user has answered a question that the code no longer asks");
        (await InboxOf(node).GetAsync(task.Id)).ShouldBeEmpty();
        await task.ReleaseAsync(reuse);
        if (!reuse) await InboxOf(node).AnswerAsync((await UntilAskedAsync(node, task, "Please check: Pay?")).Id, "yes");

        (await task.ResultAsync()).ShouldBe(reuse ? "False" : "True");
    }

    [Fact]
    public async Task A_yes_to_the_earlier_wording_does_not_approve_the_new_one()
    {
        var (task, _) = await AskAndUpdateAsync(node, (context, task) => context.ApproveAsync(task.IsUpdated ? "Pay 900?" : "Pay 9?"), answer: "yes");

        await InboxOf(node).AnswerAsync((await UntilAskedAsync(node, task, "Pay 900?")).Id, "no");

        (await task.ResultAsync()).ShouldBe("False");
    }

    [Fact]
    public async Task A_question_with_a_key_keeps_its_place_and_its_expiry()
    {
        var (task, old) = await AskAndUpdateAsync(node, async (context, task) =>
            (await context.AskPersonAsync<bool>(task.IsUpdated ? "Please check: Pay?" : "Pay?", task.Runs * Scenario.Day, key: "pay"))!.Value);

        (await UntilAskedAsync(node, task, "Pay?")).AnswerUntil.ShouldBe(old.AnswerUntil.ShouldNotBeNull());
        await InboxOf(node).AnswerAsync(old.Id, "no");

        (await task.ShouldCompleteAsync()).ShouldBe("False");
    }

    [Fact]
    public async Task A_question_that_an_update_has_put_behind_a_new_one_is_asked_again_in_its_turn()
    {
        var (task, _) = await AskAndUpdateAsync(node, async (context, task) =>
            (!task.IsUpdated || await context.ApproveAsync("Is it legal?", key: "legal")) && await context.ApproveAsync("Pay?", key: "pay"));

        await InboxOf(node).AnswerAsync((await UntilAskedAsync(node, task, "Is it legal?")).Id, "yes");
        await InboxOf(node).AnswerAsync((await UntilAskedAsync(node, task, "Pay?")).Id, "yes");

        (await task.ShouldCompleteAsync()).ShouldBe("True");
    }

    [Fact]
    public async Task A_question_that_an_update_has_removed_is_withdrawn_when_the_task_sleeps()
    {
        var (task, _) = await AskAndUpdateAsync(node, async (context, task) =>
        {
            var isApproved = task.IsUpdated || await context.ApproveAsync("Pay?");
            await task.SleepAsync(context);
            return isApproved;
        });

        await task.UntilAsleepAsync();
        (await InboxOf(node).GetAsync(task.Id)).ShouldBeEmpty();
        await task.WakeAsync();
        (await task.ResultAsync()).ShouldBe("True");
    }

    [Fact]
    public async Task A_question_that_has_lost_a_WhenAny_is_withdrawn_when_the_task_sleeps()
    {
        var task = await strict.StartAsync(async (context, task) =>
        {
            var approval = context.ApproveAsync("Pay?");
            var isLate = await Task.WhenAny(approval, context.WaitForAsync("late", task.Id)) != approval;
            await task.SleepAsync(context);
            return isLate;
        });
        await UntilAskedAsync(strict, task, "Pay?");
        await task.SignalAsync("late");

        await task.UntilAsync(info => info.AwaitedSignals.Contains($"wake/{task.Id}"));
        (await InboxOf(strict).GetAsync(task.Id)).ShouldBeEmpty();
        await task.WakeAsync();
        (await task.ShouldCompleteAsync()).ShouldBe("True");
    }

    [Fact]
    public async Task A_question_stays_while_the_code_reminds_of_it_or_has_not_awaited_it_yet()
    {
        var task = await strict.StartAsync(async (context, task) =>
        {
            var approval = context.ApproveAsync("Pay?");
            await task.SleepAsync(context);
            await task.SleepAsync(context);
            while (await Task.WhenAny(approval, task.SleepAsync(context)) != approval) await task.CallAsync(context, "remind");
            return await approval;
        });
        for (var sleep = 0; sleep < 4; sleep++) await task.WakeAsync();
        await task.UntilAsleepAsync();

        await InboxOf(strict).AnswerAsync((await UntilAskedAsync(strict, task, "Pay?")).Id, "yes");

        (await task.ShouldCompleteAsync("remind", "remind")).ShouldBe("True");
    }

    [Fact]
    public async Task A_typed_question_stays_open_until_an_answer_fits()
    {
        var task = await strict.StartAsync(async (context, task) =>
        {
            var answer = await context.AskPersonAsync<Refund>(Addressee.Role("staff"), "How much?");
            await task.SleepAsync(context);
            return $"{answer.Value.Amount} by {answer.By}";
        });
        var question = await UntilAskedAsync(strict, task, "How much?");
        question.Schema!.Value.GetProperty("required")[0].GetString().ShouldBe("amount");

        (await Should.ThrowAsync<AgentNetException>(() => InboxOf(strict).AnswerAsync(question.Id, new { amount = "all" }))).Message.ShouldContain("/amount");
        await InboxOf(strict).AnswerAsync(question.Id, new Refund(80), by: "Ada");
        await task.WakeAsync();

        (await task.ShouldCompleteAsync()).ShouldBe("80 by Ada");
    }

    [Fact]
    public async Task An_answer_that_no_longer_fits_the_type_holds_the_task()
    {
        var (task, _) = await AskAndUpdateAsync(
            node,
            async (context, task) => task.IsUpdated
                ? (await context.AskPersonAsync<Renamed>("How much?")).Value.Total > 0
                : (await context.AskPersonAsync<Refund>("How much?")).Value.Amount > 0,
            answer: "80");

        (await task.UntilHeldAsync()).ShouldEndWith("(stored-data-mismatch)");
    }

    [Fact]
    public async Task An_expired_question_is_null_in_each_run_and_leaves_the_inbox()
    {
        var task = await strict.StartAsync(async (context, task) =>
        {
            var answer = await context.AskPersonAsync<Refund>("How much?", TimeSpan.FromMilliseconds(100));
            await task.SleepAsync(context);
            return answer is null;
        });
        await task.UntilAsync(info => info.AwaitedSignals.Count > 0);

        (await InboxOf(strict).GetAsync(task.Id)).ShouldBeEmpty();
        await task.WakeAsync();
        (await task.ShouldCompleteAsync()).ShouldBe("True");
    }

    private static InboxClient InboxOf(HistoryNode node) => node.Network.Get<InboxClient>();

    /// <summary>Waits until this is the only open question of the task.</summary>
    private static async Task<OpenQuestion> UntilAskedAsync(HistoryNode node, Scenario task, string text) =>
        (await Wait.UntilAsync(() => InboxOf(node).GetAsync(task.Id), open => open is [var only] && only.Text == text))[0];

    /// <summary>Ends the attempt while its question is open, and begins the next one with the updated code.</summary>
    /// <param name="answer">Given while no attempt waits for it.</param>
    private static async Task<(Scenario Task, OpenQuestion Question)> AskAndUpdateAsync(
        HistoryNode node, Func<TaskContext, Scenario, Task<bool>> method, string? answer = null)
    {
        var (first, updated) = (new TaskCompletionSource<TaskContext>(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var task = await node.StartAsync(async (context, task) =>
        {
            if (!first.TrySetResult(context)) await updated.Task;
            return await method(context, task);
        });
        var question = (await Wait.UntilAsync(() => InboxOf(node).GetAsync(task.Id), open => open.Count == 1))[0];
        (await first.Task).TaskHistory.Abandon();
        await task.UntilAsync(_ => task.Runs == 2);
        if (answer is not null) await InboxOf(node).AnswerAsync(question.Id, answer);
        task.IsUpdated = true;
        updated.SetResult();
        return (task, question);
    }

    private sealed record Refund(decimal Amount);

    private sealed record Renamed(decimal Total = 0);
}
