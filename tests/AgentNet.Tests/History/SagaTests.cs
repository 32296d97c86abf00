using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Retries;

namespace AgentNet.Tests.History;

/// <summary>What a test network cannot show: leases, attempts that are lost, and forgetting. AgentNet.Testing.Tests has the rules.</summary>
[Trait("Suite", "Smoke")]
public sealed class SagaTests(HoldingNode node) : IClassFixture<HoldingNode>
{
    [Fact]
    public async Task A_step_that_finishes_after_the_cancel_is_undone_and_no_other_begins()
    {
        var release = new TaskCompletionSource();
        var task = await node.StartAsync(async (context, task) =>
        {
            await context.CallAsync<string>("work", task.Job("reserve"), undo: _ => task.CallAsync(context, "release"));
            await context.Steps.OnceAsync("charge", ChargeAsync, undo: receipt => task.DoAsync($"refund of {receipt}"));
            return await context.Steps.OnceAsync("ship", () => task.DoAsync("ship"));

            async Task<string> ChargeAsync()
            {
                var receipt = await task.DoAsync("charge");
                await release.Task;
                return receipt;
            }
        });
        await task.UntilAsync(_ => task.Effects.Contains("charge"));

        await CancelAsync(node, task);
        release.SetResult();

        await task.UntilAsync(ended => ended.State == TaskState.Cancelled);
        task.Effects.ShouldBe(["reserve", "charge", "refund of charge done", "release"]);
    }

    [Fact]
    public async Task A_method_that_waits_outside_of_the_history_is_stopped_and_undone()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await context.Steps.OnceAsync("charge", () => task.DoAsync("charge"), undo: _ => task.DoAsync("refund"));
            await task.DoAsync("waits");
            await Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);
            return null;
        });
        await task.UntilAsync(_ => task.Effects.Contains("waits"));

        await CancelAsync(node, task);

        await task.UntilAsync(ended => ended.State == TaskState.Cancelled);
        task.Effects.ShouldBe(["charge", "waits", "refund"]);
    }

    [Fact]
    public async Task A_step_that_has_ended_before_the_loser_of_its_race_does_not_delay_the_undos()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await context.Steps.OnceAsync("charge", () => task.DoAsync("charge"), undo: _ => task.DoAsync("refund"));
            var loser = Task.CompletedTask;
            await context.Steps.OnceAsync("quote", async () =>
            {
                loser = context.WaitForAsync("offer", task.Id);
                await Task.WhenAny(loser, context.DelayAsync(TimeSpan.FromMilliseconds(1)));
            });
            await task.SignalAsync("offer");
            await loser;
            await task.DoAsync("waits");
            await Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);
            return null;
        });
        await task.UntilAsync(_ => task.Effects.Contains("waits"));

        await CancelAsync(node, task);

        await task.UntilAsync(ended => ended.State == TaskState.Cancelled);
        task.Effects.ShouldBe(["charge", "waits", "refund"]);
    }

    [Fact]
    public async Task A_step_whose_attempt_is_lost_runs_again_with_the_same_id_and_is_undone()
    {
        var own = new HoldingNode();
        await own.InitializeAsync();
        try
        {
            var task = await own.StartAsync(async (context, task) => await context.Steps.OnceAsync(
                "charge",
                async () =>
                {
                    var key = $"{context.NewGuid()}";
                    await context.TaskHistory.WriteAsync();
                    await task.DoAsync(key);
                    if (context.Attempt == 1) await new TaskCompletionSource().Task;
                    return key;
                },
                undo: key => task.DoAsync($"refund of {key}")));
            await task.UntilAsync(running => running.State == TaskState.InProgress && !task.Effects.IsEmpty);
            var agents = own.Network.Get<AgentClient>();
            await agents.PauseAsync("runner", "", force: true);
            await task.UntilAsync(lost => lost.State == TaskState.Pending);

            await CancelAsync(own, task);
            await agents.ResumeAsync("runner");

            await task.UntilAsync(ended => ended.State == TaskState.Cancelled);
            var key = task.Effects.First();
            task.Effects.ShouldBe([key, key, $"refund of {key}"]);
        }
        finally
        {
            await own.DisposeAsync();
        }
    }

    [Fact]
    public async Task Forgetting_a_person_waits_for_their_refund_and_is_refused_while_that_is_held()
    {
        var task = await node.StartAsync(
            async (context, task) =>
            {
                await context.Steps.OnceAsync(
                    "charge",
                    () => task.DoAsync("charge"),
                    undo: _ => task.IsUpdated ? task.CallAsync(context, "refund") : throw new PermanentTaskException("closed", "The bank is closed."));
                await task.SleepAsync(context);
                return null;
            },
            request => request.Person = "ada");
        await task.UntilAsleepAsync();
        var conversations = node.Network.Get<ConversationClient>();

        (await Should.ThrowAsync<AgentNetException>(conversations.ForgetPersonAsync("ada"))).Code.ShouldBe("undo-unfinished");

        task.IsUpdated = true;
        await node.Network.Get<RetryClient>().RetryAsync(task.Id);
        await conversations.ForgetPersonAsync("ada");
        task.Effects.ShouldBe(["charge", "refund"]);
    }

    private static Task<int> CancelAsync(HistoryNode on, Scenario task) => on.Tasks.CancelAsync(new CancelTasks { TaskId = task.Id });
}
