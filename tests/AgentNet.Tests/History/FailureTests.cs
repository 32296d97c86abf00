using System.Net;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Values;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tests.History;

/// <summary>Which failures stay and which are tried again, by the next attempt and by a retry of the failed task.</summary>
public sealed class FailureTests(HistoryNode node, WarningNode warningNode, FailureTests.UntimedNode untimed)
    : IClassFixture<HistoryNode>, IClassFixture<WarningNode>, IClassFixture<FailureTests.UntimedNode>
{
    [Fact]
    public async Task A_caught_failure_is_the_same_after_a_sleep_and_after_a_later_failure()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await PayAsync(context, task);
            await context.Steps.OnceAsync("ship", () => task.Runs == 1 ? throw new IOException() : task.DoAsync("ship"));
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync("invoice", "ship");
    }

    [Fact]
    public async Task The_failures_of_all_parallel_branches_are_tried_again_by_one_attempt()
    {
        var task = await node.StartAsync(
            async (context, task) => (await Task.WhenAll(Enumerable.Range(0, 5).Select(async number =>
            {
                await context.Steps.OnceAsync($"load {number}", () => Task.FromResult(0));
                return await context.Steps.OnceAsync($"send {number}", async () =>
                {
                    await Task.Delay(100);
                    return task.Runs == 1 ? throw new IOException() : number;
                });
            }))).Sum());

        (await task.ShouldCompleteAsync()).ShouldBe("10");
    }

    [Fact]
    public async Task A_failure_that_passes_through_finally_is_tried_again_with_a_warning()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            try
            {
                return await context.Steps.OnceAsync("pay", () => task.Runs == 1 ? throw new IOException() : task.DoAsync("pay"));
            }
            finally
            {
                await task.CallAsync(context, "unlock");
            }
        });

        await task.ResultAsync();
        task.Effects.ShouldBe(["unlock", "pay"]);
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("retry-after-cleanup: 'work' has run after the failure of 'pay'");
    }

    [Fact]
    public async Task A_step_that_succeeds_after_its_failure_was_compensated_gets_a_warning()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            try
            {
                return await context.Steps.OnceAsync("ship", () => task.Runs == 1 ? throw new IOException() : task.DoAsync("ship"));
            }
            catch (IOException)
            {
                await context.Steps.OnceAsync("refund", () => task.DoAsync("refund"));
                throw;
            }
        });

        await task.ResultAsync();
        var warnings = await task.GetWarningsAsync();
        warnings.Count.ShouldBe(2);
        warnings[0].ShouldStartWith("retry-after-cleanup: 'refund' has run after the failure of 'ship'");
        warnings[1].ShouldStartWith("failure-retried: 'ship' has succeeded in a new attempt, but 'refund'");
    }

    [Fact]
    public async Task A_caught_failure_that_the_code_may_have_replaced_is_tried_again_with_a_warning()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            await PayAsync(context, task);
            return task.Runs == 1 ? throw new FormatException() : null;
        });

        await task.ResultAsync();
        task.Effects.ShouldBe(["invoice", "card"]);
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("failure-retried: 'card'");
    }

    [Fact]
    public async Task A_name_that_has_failed_may_be_used_again()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            for (var tries = 1; ; tries++)
            {
                try
                {
                    return await context.Steps.OnceAsync("pay", async () => await task.DoAsync("try") is not null && task.Effects.Count < 3 ? throw new IOException() : tries);
                }
                catch (IOException)
                {
                    await task.SleepAsync(context);
                }
            }
        });
        await task.WakeAsync();
        await task.WakeAsync();

        (await task.ShouldCompleteAsync("try", "try", "try")).ShouldBe("3");
    }

    [Fact]
    public async Task A_call_that_has_failed_may_be_made_again_with_a_fresh_token()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            task.Worker = (what, _) => task.Runs == 1 ? throw new IOException() : Task.FromResult(what);
            return await task.CallAsync(context, "fetch", Guid.NewGuid());
        });

        await task.ShouldCompleteAsync("fetch", "fetch");
    }

    [Fact]
    public async Task A_retry_keeps_what_was_finished_and_caught_and_continues_a_failed_sub_task()
    {
        var task = await node.StartAsync(
            async (context, task) =>
            {
                task.Worker = async (what, sub) => what != "ship" ? what
                    : await sub.Steps.OnceAsync("label", () => task.DoAsync("label")) + (task.IsUpdated ? "" : throw new IOException());
                await PayAsync(context, task);
                await task.CallAsync(context, "charge", context.NewGuid());
                await task.SleepAsync(context);
                return await task.CallAsync(context, "ship");
            },
            request => request.MaxRetries = 0);
        await task.WakeAsync();
        await task.RetryAsync();

        await task.ShouldCompleteAsync("invoice", "charge", "ship", "label", "ship");
    }

    [Fact]
    public async Task A_retry_keeps_a_caught_failure_after_a_bug_of_the_code_itself()
    {
        var task = await node.StartAsync(
            async (context, task) =>
            {
                await PayAsync(context, task);
                return task.IsUpdated ? null : throw new FormatException();
            },
            request => request.MaxRetries = 0);
        await task.RetryAsync();

        await task.ShouldCompleteAsync("invoice");
    }

    [Theory]
    [InlineData("step", false)]
    [InlineData("step", true)]
    [InlineData("call", false)]
    [InlineData("call", true)]
    public async Task The_retry_of_a_cancelled_task_keeps_a_failure_whose_fallback_had_just_begun(string fallback, bool crashes)
    {
        var task = await untimed.StartAsync(async (context, task) =>
        {
            task.Worker = (_, subTask) => WaitForCancelAsync(subTask);
            try
            {
                return await context.Steps.OnceAsync("card", () => task.Runs == 1 ? throw new IOException() : task.DoAsync("card"));
            }
            catch (IOException)
            {
                // A parallel branch or a pause has the same effect: the failure is stored before the code reacts.
                await context.TaskHistory.WriteAsync();
                if (crashes && task.Runs == 1) await Scenario.CrashAsync(context);
                return await (fallback == "call"
                    ? task.CallAsync(context, "invoice")
                    : context.Steps.OnceAsync("invoice", () => task.WorkAsync("invoice", context)));
            }
        });

        await ShouldKeepTheFallbackAsync(task);
    }

    [Fact]
    public async Task The_retry_of_a_cancelled_task_keeps_a_call_that_failed_after_a_sleep()
    {
        var task = await untimed.StartAsync(async (context, task) =>
        {
            task.Worker = (what, subTask) => what == "invoice" ? WaitForCancelAsync(subTask)
                : subTask.TaskHistory.Run.Task.RetryOf.Count == 0 ? throw new IOException() : task.DoAsync("card");
            await task.SleepAsync(context);
            try
            {
                return await task.CallAsync(context, "bank");
            }
            catch (SubTaskException)
            {
                await context.TaskHistory.WriteAsync();
                return await context.Steps.OnceAsync("invoice", () => task.WorkAsync("invoice", context));
            }
        });
        await task.WakeAsync();

        await ShouldKeepTheFallbackAsync(task);
    }

    [Fact]
    public async Task A_retry_from_a_step_does_that_and_all_later_work_again_and_its_own_retry_does_not()
    {
        var task = await node.StartAsync(
            async (context, task) =>
            {
                await task.CallAsync(context, "charge");
                await context.Steps.OnceAsync("pack", () => task.DoAsync("pack"));
                await task.CallAsync(context, "ship");
                return task.Runs < 3 ? throw new FormatException() : null;
            },
            request => request.MaxRetries = 0);
        await task.UntilAsync(info => info.State == TaskState.Failed);
        var stored = await ReadAsync(task);

        stored.PlanRetry("").Again.ShouldBeEmpty();
        stored.PlanRetry("pack").Again.Select(operation => operation.Name).ShouldBe(["pack", "work"]);
        Should.Throw<AgentNetException>(() => stored.PlanRetry("pakc")).Message.ShouldEndWith("did you mean 'pack'?");
        await task.RetryAsync(from: "pack");
        await task.RetryAsync();
        await task.ShouldCompleteAsync("charge", "pack", "ship", "pack", "ship");
    }

    [Fact]
    public async Task The_plan_of_a_retry_names_what_has_followed_the_failure()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "charge");
            try
            {
                return await context.Steps.OnceAsync<string>("ship", () => throw new IOException());
            }
            catch (IOException)
            {
                await context.Steps.OnceAsync("refund", () => task.DoAsync("refund"));
                throw;
            }
        });
        await task.UntilAsync(info => info.State == TaskState.Failed);

        (await ReadAsync(task, warningNode)).PlanRetry("").AfterFailure.ShouldHaveSingleItem().Name.ShouldBe("refund");
    }

    [Fact]
    public void A_stored_exception_has_its_type_message_and_fields()
    {
        var ended = new TaskEnded { State = TaskState.Failed, Problem = new Problem("declined", "No.") };
        var error = new AggregateException("Both", new ArgumentException("Wrong", "amount", new SubTaskException("a", "work", ended)), new BankException(new Decline("funds")));

        var copy = ExceptionCopy.TryRead(ExceptionCopy.Write(error)).ShouldBeOfType<AggregateException>();

        copy.Message.ShouldBe(error.Message);
        copy.InnerExceptions[0].ShouldBeOfType<ArgumentException>().ParamName.ShouldBe("amount");
        copy.InnerExceptions[0].InnerException.ShouldBeOfType<SubTaskException>().Outcome.ShouldBe(ended);
        copy.InnerExceptions[1].ShouldBeOfType<BankException>().Reason.ShouldBe(new Decline("funds"));
        ExceptionCopy.TryRead(new StoredException { Type = "Shop.GoneException, Shop" }).ShouldBeNull();
    }

    /// <summary>The card is declined in the first run only.</summary>
    internal static async Task PayAsync(TaskContext context, Scenario task)
    {
        try
        {
            await context.Steps.OnceAsync("card", () => task.Runs == 1 ? throw new HttpRequestException("declined", null, HttpStatusCode.PaymentRequired) : task.DoAsync("card"));
        }
        catch (HttpRequestException error) when (error is { StatusCode: HttpStatusCode.PaymentRequired, Message: "declined" })
        {
            await context.Steps.OnceAsync("invoice", () => task.DoAsync("invoice"));
        }
    }

    private static async Task<string> WaitForCancelAsync(TaskContext context)
    {
        if (context.TaskHistory.Run.Task.RetryOf.Count == 0) await Task.Delay(Timeout.Infinite, context.CancellationToken);
        return "invoiced";
    }

    /// <summary>Cancels the task once its invoice has begun, and checks that the retry does not pay by card as well.</summary>
    private async Task ShouldKeepTheFallbackAsync(Scenario task)
    {
        await task.UntilAsync(_ => task.Effects.Contains("invoice"));
        await untimed.Tasks.CancelAsync(new CancelTasks { TaskId = task.Id });
        await task.RetryAsync(state: TaskState.Cancelled);

        (await task.ResultAsync()).ShouldBe("invoiced");
        task.Effects.ShouldNotContain("card");
    }

    private Task<StoredHistory> ReadAsync(Scenario task, HistoryNode? from = null) =>
        (from ?? node).Network.Get<HistoryStore>().ReadAsync(TestProfile.Stored(task.TaskId), default);

    /// <summary>No timer stores the beginning of a fallback before the cancel arrives.</summary>
    public sealed class UntimedNode : HistoryNode
    {
        public UntimedNode() => Times = Times with { WriteDelay = Scenario.Day };
    }

    private sealed record Decline(string Code);

    private sealed class BankException(Decline reason) : Exception(reason.Code)
    {
        public Decline Reason => reason;
    }
}
