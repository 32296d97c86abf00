using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class StatisticsTests : TaskQueueTest
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Counts_outlive_the_coordinator(bool fromSnapshot)
    {
        Register("greeter-1", "node-a");
        Check();
        foreach (var id in (string[])["completed", "failed", "cancelled"]) Submit(id, configure: task => task.MaxRetries = 1);
        Submit("timed-out", "fly", task => task.Deadline = Now + 100);
        var running = TakeAttempts();
        Complete(running[0]);
        Fail(running[1]);
        Queue.Cancel(new CancelTasks { TaskId = "cancelled" });
        Pass(seconds: 1.5);
        Fail(TakeAttempt());

        TakeOver(fromSnapshot);

        Queue.GetStatistics().Totals.ShouldBe(new Totals { Submitted = 4, Completed = 1, Failed = 1, TimedOut = 1, Cancelled = 1, Retried = 1 });
        Queue.GetStatistics().Capabilities.Select(work => $"{work.Name} {work.Completed} {work.Failed}").ShouldBe(["fly 0 1", "greet 1 1"]);
        Queue.GetStatistics().Agents.Select(work => $"{work.Name} {work.Completed} {work.Failed}").ShouldBe(["greeter-1 1 1"]);
        Queue.GetStatistics().FailedInLastDay.ShouldBe(2);
        Clock.Advance(TimeSpan.FromHours(25));
        Queue.GetStatistics().FailedInLastDay.ShouldBe(0);
    }

    [Fact]
    public void Drained_nodes_are_known_until_they_leave()
    {
        Renew("node-b", leaving: true);
        Queue.GetStatistics().DrainedNodes.ShouldBe(["node-b"]);

        Members.Remove("node-b");
        Check();
        Queue.GetStatistics().DrainedNodes.ShouldBeEmpty();
    }

    [Fact]
    public void They_tell_what_is_going_on()
    {
        Register("greeter-1", "node-a", maxConcurrency: 2);
        Check();
        foreach (var id in (string[])["1", "2", "3"]) Submit(id);
        Submit("4", configure: task => task.Dependencies.Add("1"));
        Submit("5", configure: task => task.Agent = "greeter@alice");
        Submit("6", configure: task => task.StartAt = Now + 60_000);
        Pass(seconds: 1);
        Complete(TakeAttempts()[0]);

        var statistics = Queue.GetStatistics();

        (statistics.Pending, statistics.Waiting, statistics.Assigned, statistics.InProgress).ShouldBe((1, 0, 1, 2));
        statistics.Sleeping.ShouldBe(1);
        statistics.Capabilities.ShouldHaveSingleItem().ShouldSatisfyAllConditions(
            greet => greet.Name.ShouldBe("greet"),
            greet => (greet.Running, greet.Queued, greet.Completed).ShouldBe((3, 1, 1)));
        statistics.Agents.Select(agent => (agent.Name, agent.Running, agent.Completed)).ShouldBe([("greeter", 1, 0), ("greeter-1", 2, 1)]);
        statistics.EndedPerSecond.ShouldBe(1 / 60.0);
        statistics.EndToEnd.Max.ShouldBe(1000);
    }

    [Fact]
    public void A_permanent_failure_is_counted_but_does_not_rate_its_agent()
    {
        Register("greeter-1", "node-a");
        Check();
        Submit("impossible");
        Fail(TakeAttempt(), permanent: true);

        Queue.GetStatistics().Totals.Failed.ShouldBe(1);
        Queue.GetStatistics().Agents.Concat(Queue.GetStatistics().Capabilities).Select(work => (work.Failed, work.Rated.Failed, work.Execution.Count))
            .ShouldBe([(1, 0, 0), (1, 0, 0)]);
    }

    [Fact]
    public void The_counts_of_workers_with_ever_new_names_are_bounded()
    {
        var table = new WorkTable();
        table.Count("steady", isCompleted: true, runTime: null);
        table.Count("steady", isCompleted: false, runTime: null);

        for (var worker = 0; worker < 25_000; worker++) table.Count($"worker-{worker}", isCompleted: true, runTime: null);

        table.Save().Count().ShouldBeLessThanOrEqualTo(20_000);
        table.Save().Single(count => count.Name == "steady").Failed.ShouldBe(1);
    }

    [Fact]
    public void A_task_that_ends_later_is_not_in_what_was_taken_before()
    {
        var before = Queue.TakeEnded();
        Submit("1");
        Queue.Cancel(new CancelTasks { TaskId = "1" });

        before.ShouldBeEmpty();
        Queue.TakeEnded().ShouldHaveSingleItem().Request.Id.ShouldBe("1");
    }

    [Fact]
    public void Percentiles_are_right_within_nine_per_cent()
    {
        var latencies = new LatencyHistogram();
        for (var milliseconds = 0; milliseconds <= 10_000; milliseconds++) latencies.Add(milliseconds);

        var summary = latencies.Summarize();

        summary.P50.ShouldBe(5_000, tolerance: 450);
        summary.P95.ShouldBe(9_500, tolerance: 855);
        summary.P99.ShouldBe(9_900, tolerance: 891);
        summary.Max.ShouldBe(10_000);
    }

    [Fact]
    public void Clocks_that_disagree_do_no_harm()
    {
        var latencies = new LatencyHistogram();

        latencies.Summarize().ShouldBe(new Latency());
        latencies.Add(-5);
        latencies.Add(long.MaxValue);

        latencies.Summarize().Count.ShouldBe(2);
    }
}
