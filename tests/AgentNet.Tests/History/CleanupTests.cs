using AgentNet.Messages;

namespace AgentNet.Tests.History;

/// <summary>A retry would continue work whose catch or finally block has run.</summary>
public sealed class CleanupTests(CleanupTests.Node node) : IClassFixture<CleanupTests.Node>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_task_is_held_before_it_works_after_its_finally_block_until_an_operator_decides(bool isParallel)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await context.Steps.OnceAsync("lock", () => task.DoAsync("lock"));
            try
            {
                var work = context.Steps.OnceAsync("work", () => task.Runs == 1 ? throw new IOException() : task.DoAsync("work"));
                await (isParallel ? Task.WhenAll(work, StepsAfterAsync(context, work)) : work);
                return null;
            }
            finally
            {
                await Task.Yield();
                await context.Steps.OnceAsync("unlock", () => task.DoAsync("unlock"));
            }
        });

        (await task.UntilHeldAsync()).ShouldStartWith("'unlock' has run after the failure of 'work'");
        await task.ReleaseAsync();
        (await task.UntilHeldAsync()).ShouldEndWith("(retry-after-cleanup)");
        task.Effects.ShouldBe(["lock", "unlock"]);

        await task.ReleaseAsync(reuse: true);
        await task.ResultAsync();
        task.Effects.ShouldBe(["lock", "unlock", "work"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_call_that_ends_because_its_task_is_cancelled_runs_no_step_of_the_finally_block(bool isSubmitted)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            task.Worker = (_, subTask) => task.Runs == 1 ? CancelAsync(task, subTask.CancellationToken) : Task.FromResult("done");
            try
            {
                if (task.Runs == 1 && !isSubmitted) await node.Tasks.CancelAsync(new CancelTasks { TaskId = task.Id });
                return await task.CallAsync(context, "work");
            }
            catch (OperationCanceledException) when (!context.CancellationToken.IsCancellationRequested)
            {
                return await task.DoAsync("took the cancellation for a timeout");
            }
            finally
            {
                await task.DoAsync($"left {task.Runs}");
                await context.Steps.OnceAsync("unlock", () => task.DoAsync($"unlock {task.Runs}"));
            }
        });
        await Wait.UntilAsync(() => task.Effects.Contains("left 1"), hasLeft => hasLeft);

        await task.RetryAsync(state: TaskState.Cancelled);

        await task.ResultAsync();
        task.Effects.Where(effect => effect != "work").ShouldBe(["left 1", "left 2", "unlock 2"]);

        async Task<string> CancelAsync(Scenario task, CancellationToken stop)
        {
            await node.Tasks.CancelAsync(new CancelTasks { TaskId = task.Id }, CancellationToken.None);
            await Task.Delay(Timeout.Infinite, stop);
            return "";
        }
    }

    [Fact]
    public async Task A_step_with_its_own_retries_works_before_the_finally_block()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            try
            {
                var tries = 0;
                return await context.Steps.OnceAsync(
                    "work", () => ++tries == 1 ? throw new IOException() : task.DoAsync("work"), new StepOptions { RetryDelay = TimeSpan.Zero });
            }
            finally
            {
                await context.Steps.OnceAsync("unlock", () => task.DoAsync("unlock"));
            }
        });

        await task.ShouldCompleteAsync("work", "unlock");
    }

    [Fact]
    public async Task The_steps_of_a_parallel_branch_are_no_cleanup()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var work = context.Steps.OnceAsync("work", () => task.Runs == 1 ? throw new IOException() : task.DoAsync("work"));
            await Task.WhenAll(work, StepsAfterAsync(context, work));
            return null;
        });

        await task.ShouldCompleteAsync("work");
    }

    [Fact]
    public async Task Cleanup_after_an_exception_of_the_method_itself_gets_a_warning()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            try
            {
                return task.Runs == 1 ? throw new IOException() : null;
            }
            finally
            {
                await context.Steps.OnceAsync("unlock", () => task.DoAsync("unlock"));
            }
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("retry-after-cleanup: 'unlock' has run after an exception (IOException)");
    }

    [Theory]
    [InlineData("permanent")]
    [InlineData("no retries")]
    [InlineData("failed call")]
    public async Task A_task_whose_work_is_not_retried_fails_without_a_warning(string reason)
    {
        var task = await node.StartAsync(
            async (context, task) =>
            {
                task.Worker = (_, _) => throw new IOException();
                try
                {
                    return reason == "failed call" ? await task.CallAsync(context, "work") : await context.Steps.OnceAsync<string>(
                        "work", () => throw (reason == "permanent" ? new PermanentTaskException("declined", "No.") : new IOException()));
                }
                finally
                {
                    await context.Steps.OnceAsync("unlock", () => Task.CompletedTask);
                }
            },
            request => request.MaxRetries = reason == "no retries" ? 0 : 1);

        await task.UntilAsync(info => info.State == TaskState.Failed);
        (await task.GetWarningsAsync()).ShouldBeEmpty();
    }

    private static async Task StepsAfterAsync(TaskContext context, Task other)
    {
        await Task.WhenAny(other);
        await context.Steps.OnceAsync("first", () => Task.CompletedTask);
        await context.Steps.OnceAsync("second", () => Task.CompletedTask);
    }

    public sealed class Node() : HistoryNode(("AgentNet:Defaults", TestDefaults.Newest));
}
