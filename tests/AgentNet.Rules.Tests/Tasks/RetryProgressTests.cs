using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>The retries of a task begin again when it has finished further work.</summary>
public sealed class RetryProgressTests : TaskQueueTest
{
    public RetryProgressTests()
    {
        Register("greeter-1", "node-a");
        Check();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_task_fails_only_after_its_retries_in_a_row_without_progress(bool fromSnapshot)
    {
        Submit("1");
        foreach (var finished in (int[])[0, 0, 0, 1, 1, 1, 2, 2]) FailAfter(finished);
        TakeOver(fromSnapshot);

        // An attempt that fails earlier than the last one does not lower the mark.
        FailAfter(0);
        EndOf("1").ShouldBeNull();
        FailAfter(2);

        EndOf("1")!.State.ShouldBe(TaskState.Failed);
    }

    [Fact]
    public void The_delay_begins_again_after_progress()
    {
        Submit("1");
        foreach (var finished in (int[])[0, 0, 0]) FailAfter(finished);

        Report(finished: 1);

        (Queue.FindOpen("1")!.Info.RetryAt - Now).ShouldBeInRange(500, 1000);
    }

    [Theory]
    [InlineData(0, 100, 1)]
    [InlineData(3, 0, 4)]
    [InlineData(3, 2, 4)]
    [InlineData(3, 6, 7)]
    public void Progress_in_each_attempt_allows_only_so_many_retries(int maxRetries, int withProgress, int attempts)
    {
        Options.MaxRetriesWithProgress = withProgress;
        Submit("1", configure: task => task.MaxRetries = maxRetries);

        for (var attempt = 1; attempt <= attempts; attempt++) FailAfter(finished: attempt);

        EndOf("1")!.Problem.Message.Contains("MaxRetriesWithProgress").ShouldBe(maxRetries > 0 && withProgress > 0);
    }

    [Fact]
    public void A_new_round_counts_its_progress_from_zero()
    {
        Submit("1", configure: task => task.MaxRetries = 1);
        FailAfter(finished: 50);
        Queue.Complete(new AttemptResult { Attempt = TakeAttempt(), Node = "node-a", Sleeps = true, StartsOver = true, RetryAfter = 1 });
        Pass(seconds: 5);

        FailAfter(finished: 1);
        FailAfter(finished: 2);
        EndOf("1").ShouldBeNull();
        FailAfter(finished: 2);

        EndOf("1")!.State.ShouldBe(TaskState.Failed);
    }

    private void FailAfter(int finished)
    {
        Report(finished);

        // Also the time for which a failing agent gets no work.
        Pass(seconds: 120);
    }

    private void Report(int finished) => Queue.Complete(new AttemptResult
    {
        Attempt = TakeAttempt(), Node = "node-a", Outcome = TaskState.Failed, Problem = new Problem("agent-error", "503"), FinishedWork = finished,
    });
}
