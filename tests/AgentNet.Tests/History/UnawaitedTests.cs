using AgentNet.Messages;

namespace AgentNet.Tests.History;

/// <summary>Code that the method does not await. Each async void method here would end the process if nothing caught its exception.</summary>
public sealed class UnawaitedTests(UnawaitedTests.Node node) : IClassFixture<UnawaitedTests.Node>
{
    [Fact]
    public async Task Calls_in_async_void_get_a_warning_and_their_cancellation_does_not_end_the_process()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            task.Worker = (what, sub) => what == "begun" ? Task.FromResult(what) : new TaskCompletionSource<string>().Task.WaitAsync(sub.CancellationToken);
            new List<string> { "a", "b" }.ForEach(async item =>
            {
                try
                {
                    await task.CallAsync(context, item);
                }
                finally
                {
                    await task.DoAsync("cancelled");
                }
            });
            return await context.CallAsync<string>("mail", task.Job("begun"));
        });

        await task.ResultAsync();
        await Wait.UntilAsync(() => task.Effects.Count(effect => effect == "cancelled"), count => count == 2);
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("work-unawaited: 'run' has returned before 'work' had ended");
    }

    [Fact]
    public async Task A_step_that_is_not_awaited_gets_a_warning()
    {
        var task = await node.StartAsync((context, task) =>
        {
            _ = context.Steps.OnceAsync("audit", () => new TaskCompletionSource().Task);
            return Task.FromResult<object?>(null);
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldContain("the outcome of this step is lost");
    }

    [Theory]
    [InlineData("once")]
    [InlineData("each")]
    [InlineData("undo")]
    public async Task A_step_that_has_failed_without_being_awaited_gets_a_warning(string kind)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var lost = kind switch
            {
                "once" => context.Steps.OnceAsync("notify", FailAsync),
                "each" => context.Steps.EachAsync("notify", FailAsync, key: "ada"),
                _ => context.Steps.OnceAsync("notify", FailAsync, undo: () => Task.CompletedTask),
            };
            await Task.WhenAny(lost);
            return await task.CallAsync(context, "ship");
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("work-unawaited: 'notify' has failed");
    }

    [Fact]
    public async Task A_failure_that_is_awaited_later_gets_no_warning()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var notifying = context.Steps.OnceAsync("notify", FailAsync);
            await Task.WhenAny(notifying);
            await task.CallAsync(context, "ship");
            return (await Should.ThrowAsync<IOException>(async () => await notifying)).Message;
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task An_approval_that_is_not_awaited_gets_a_warning()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            _ = context.ApproveAsync("Ship?");
            return await task.CallAsync(context, "ship");
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("work-unawaited");
    }

    [Fact]
    public async Task An_item_of_a_loop_gets_a_warning_although_another_one_has_ended()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            _ = context.Steps.EachAsync("pay", () => new TaskCompletionSource().Task, key: "slow");
            await context.Steps.EachAsync("pay", () => Task.CompletedTask, key: "fast");
            return null;
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldContain("the outcome of this step is lost");
    }

    [Theory]
    [InlineData("a time limit")]
    [InlineData("an equal call")]
    public async Task A_call_that_has_lost_a_race_gets_no_warning(string winner)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            task.Worker = (what, sub) => what == "fast" ? Task.FromResult(what) : new TaskCompletionSource<string>().Task.WaitAsync(sub.CancellationToken);
            await Task.WhenAny(task.CallAsync(context, "slow"), winner == "a time limit" ? context.DelayAsync(TimeSpan.Zero) : task.CallAsync(context, "fast"));
            return null;
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_failure_in_async_void_fails_the_attempt_and_its_step_is_retried()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var sent = new TaskCompletionSource<string>();
            Send();
            return await sent.Task;

            async void Send() =>
                sent.SetResult(await context.Steps.OnceAsync("send", () => task.Runs == 1 ? throw new IOException("503") : task.DoAsync("send")));
        });

        await task.ShouldCompleteAsync("send");
        (await task.GetAsync()).Attempts[0].Problem.Message.ShouldContain("503");
    }

    [Fact]
    public async Task An_exception_on_a_thread_that_the_task_has_started_fails_the_task()
    {
        var task = await node.StartAsync(
            (_, _) =>
            {
                new Thread(() => throw new PermanentTaskException("broken", "No.")).Start();
                return new TaskCompletionSource<object?>().Task;
            });

        (await task.UntilAsync(info => info.State == TaskState.Failed)).Problem.Code.ShouldBe("broken");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_task_sleeps_and_wakes_although_the_exception_of_its_wait_ends_in_a_listener(bool isAsyncVoid)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var paid = new TaskCompletionSource();
            if (isAsyncVoid) Listen();
            else _ = ListenAsync();
            await paid.Task;
            return await task.CallAsync(context, "ship");

            async void Listen() => await ListenAsync();

            async Task ListenAsync()
            {
                await task.SleepAsync(context);
                paid.SetResult();
            }
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync("ship");
    }

    private static Task FailAsync() => Task.FromException(new IOException("No mail server."));

    public sealed class Node : HistoryNode
    {
        public Node()
            : base(("AgentNet:Tasks:ChangedCalls", "hold")) => Times = Times with { UnwindTimeout = TimeSpan.FromMilliseconds(100) };
    }
}
