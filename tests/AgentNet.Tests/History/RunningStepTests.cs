using AgentNet.Messages;

namespace AgentNet.Tests.History;

/// <summary>An attempt that fails or moves waits for its running steps, so that none runs again without a crash.</summary>
public sealed class RunningStepTests(HoldingNode node) : IClassFixture<HoldingNode>
{
    [Theory]
    [InlineData("fails")]
    [InlineData("is postponed")]
    public async Task A_step_that_is_running_when_its_sibling_fails_runs_once(string way)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var charge = context.Steps.OnceAsync("charge", () => DoUntilAttemptEndsAsync(context, task, "charge"));
            await context.Steps.OnceAsync("stock", () => task.Runs > 1 ? task.DoAsync("stock")
                : throw (way == "fails" ? new IOException() : new TaskPostponedException(TimeSpan.FromMilliseconds(1), "Later.")));
            return await charge;
        });

        (await task.ShouldCompleteAsync("charge", "stock")).ShouldBe("charge done");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_retry_of_a_task_that_was_declined_or_failed_for_good_finds_the_step(bool isDeclined)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var charge = context.Steps.OnceAsync("charge", () => DoUntilAttemptEndsAsync(context, task, "charge"));
            return task.IsUpdated ? await charge : throw (isDeclined ? new TaskDeclinedException("No.") : new PermanentTaskException("no-stock", "No."));
        });
        await task.RetryAsync();

        await task.ShouldCompleteAsync("charge");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_attempt_begins_no_step_beside_its_retry_and_still_gets_its_cancellation(bool isSubTask)
    {
        var (retried, first) = (new TaskCompletionSource(), CancellationToken.None);
        var task = await node.StartAsync(async (context, task) =>
        {
            task.Worker = (_, subTask) => OrderAsync(subTask, task);
            return await (isSubTask ? task.CallAsync(context, "order") : OrderAsync(context, task));
        });
        await Wait.UntilAsync(() => task.Effects.Contains("charge"), hasBegun => hasBegun);

        await node.Tasks.CancelAsync(new CancelTasks { TaskId = task.Id });
        await task.RetryAsync(state: TaskState.Cancelled);

        await task.ResultAsync();
        task.Effects.Where(effect => effect != "order").ShouldBe(["reserve", "charge", "charge", "ship"]);

        async Task<string> OrderAsync(TaskContext context, Scenario task)
        {
            if (task.Runs == 1) first = context.CancellationToken;
            else if (retried.TrySetResult()) await Wait.UntilAsync(() => first.IsCancellationRequested || task.Effects.Contains("ship"), isOver => isOver);

            await context.Steps.OnceAsync("reserve", () => task.DoAsync("reserve"));
            await context.Steps.OnceAsync("charge", () => Task.WhenAll(task.DoAsync("charge"), retried.Task));
            return await context.Steps.OnceAsync("ship", () => task.DoAsync("ship"));
        }
    }

    [Fact]
    public async Task A_running_step_goes_on_through_its_inner_steps_while_the_method_begins_nothing()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var paying = PayAndShipAsync();
            await context.Steps.OnceAsync("stock", () => task.Runs == 1 ? throw new IOException() : Task.CompletedTask);
            await paying;
            return null;

            async Task PayAndShipAsync()
            {
                await context.Steps.OnceAsync("pay", async () =>
                {
                    await task.DoAsync("begin");
                    await context.Steps.OnceAsync("reserve", () => DoUntilAttemptEndsAsync(context, task, "reserve"));
                    await context.Steps.OnceAsync("capture", () => task.DoAsync("capture"));
                    await task.DoAsync($"end {task.Runs}");
                });
                await context.Steps.OnceAsync("ship", () => task.DoAsync($"ship {task.Runs}"));
            }
        });

        await task.ShouldCompleteAsync("begin", "reserve", "capture", "end 1", "ship 2");
    }

    [Fact]
    public async Task A_step_that_fails_while_the_attempt_waits_is_tried_again_by_the_same_retry()
    {
        var task = await node.StartAsync(
            async (context, task) =>
            {
                var charge = context.Steps.OnceAsync("charge", () => context.Steps.OnceAsync("card", async () =>
                    await DoUntilAttemptEndsAsync(context, task, "card") + (task.Runs == 1 ? throw new IOException() : "")));
                await context.Steps.OnceAsync("stock", () => task.Runs == 1 ? throw new IOException() : Task.CompletedTask);
                return await charge;
            });

        await task.ShouldCompleteAsync("card", "card");
        task.Runs.ShouldBe(2);
    }

    [Fact]
    public async Task The_attempt_does_not_wait_for_a_step_that_waits_itself_and_stores_nothing_that_it_makes_up()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var approval = context.Steps.OnceAsync("approval", async () =>
            {
                await UntilAttemptEndsAsync(context, task);
                try
                {
                    return await context.WaitForAsync<string>("approved", task.Id);
                }
                catch (OperationCanceledException cancelled) when (cancelled is not TaskSleepsException)
                {
                    return "made up";
                }
            });
            return task.Runs == 1 ? throw new IOException() : await approval;
        });
        await task.SignalAsync("approved", "yes");

        (await task.ShouldCompleteAsync()).ShouldBe("yes");
    }

    [Fact]
    public async Task A_step_in_a_race_that_another_branch_ends_with_a_failure_runs_once()
    {
        var task = await node.StartAsync(async (context, task) => await context.FirstAsync(
            "pay",
            () => context.Steps.OnceAsync("card", () => DoUntilAttemptEndsAsync(context, task, "card")),
            async () =>
            {
                if (task.Runs > 1) return await context.WaitForAsync<string>("never", task.Id) ?? "";
                await Wait.UntilAsync(() => task.Effects, effects => !effects.IsEmpty);
                throw new IOException();
            }));

        (await task.ResultAsync()).ShouldBe("card done");
        task.Effects.ShouldBe(["card"]);
    }

    [Fact]
    public async Task A_step_that_never_ends_delays_the_failure_only_until_the_timeout()
    {
        var task = await node.StartAsync(
            (context, task) =>
            {
                _ = context.Steps.OnceAsync("hang", () => new TaskCompletionSource().Task);
                throw new PermanentTaskException("no-stock", "No.");
            },
            request => request.Timeout = 1500);

        (await task.UntilAsync(info => info.State == TaskState.Failed)).Problem.Code.ShouldBe("no-stock");
    }

    [Fact]
    public async Task A_node_that_is_about_to_stop_finishes_running_steps_and_begins_no_other()
    {
        var stopping = new HistoryNode(("AgentNet:TimeToFinish", "0s"));
        await stopping.InitializeAsync();
        try
        {
            var task = await stopping.StartAsync(async (context, task) =>
            {
                if (task.Runs > 1) return await context.Steps.FindAsync("pay");

                var pay = context.Steps.OnceAsync("pay", async () =>
                {
                    await task.DoAsync("pay");
                    await UntilAttemptEndsAsync(context, task);
                    return await context.Steps.OnceAsync("receipt", () => task.DoAsync("receipt"));
                });
                await Wait.UntilAsync(() => task.Effects, effects => !effects.IsEmpty);
                context.TaskHistory.Services.BeginLeaving();
                await context.Steps.OnceAsync("ship", () => task.DoAsync("ship"));
                return await pay;
            });

            (await task.ShouldCompleteAsync("pay", "receipt")).ShouldBe("receipt done");
            (await task.GetAsync()).Failures.ShouldBe(0);
        }
        finally
        {
            await stopping.DisposeAsync();
        }
    }

    private static async Task<string> DoUntilAttemptEndsAsync(TaskContext context, Scenario task, string what)
    {
        var result = await task.DoAsync(what);
        await UntilAttemptEndsAsync(context, task);
        return result;
    }

    /// <summary>In the first run, goes on only when the attempt waits for its steps. An attempt that does not wait leaves the step hanging.</summary>
    private static Task UntilAttemptEndsAsync(TaskContext context, Scenario task) =>
        task.Runs > 1 ? Task.CompletedTask : Wait.UntilAsync(() => context.TaskHistory.End, end => end.IsDraining);
}
