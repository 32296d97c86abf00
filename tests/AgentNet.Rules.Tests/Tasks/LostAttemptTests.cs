using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>Nodes die, freeze, leave and answer late. The work goes on elsewhere, at no cost in retries.</summary>
public sealed class LostAttemptTests : TaskQueueTest
{
    public LostAttemptTests()
    {
        Register("greeter-1", "node-a");
        Check();
    }

    [Fact]
    public void A_task_whose_agent_was_stopped_by_force_begins_again_at_once_without_counting_as_a_crash()
    {
        Submit("1");
        var attempt = TakeAttempt();
        Renew("node-a");

        Queue.Reject(new AttemptRejected { Attempt = attempt, Problem = new Problem { Code = "agent-inactive" } });
        Queue.Find(attempt).ShouldNotBeNull();
        Queue.Reject(new AttemptRejected { Attempt = attempt, Problem = new Problem { Code = "agent-stopped" }, IsStopped = true });

        var next = TakeAttempt();
        next.Token.IsNewerThan(attempt.Token).ShouldBeTrue();
        Queue.FindOpen("1")!.Info.Crashes.ShouldBe(0);
        Queue.FindOpen("1")!.Info.Failures.ShouldBe(0);
    }

    [Fact]
    public void Work_of_a_dead_node_begins_again_elsewhere()
    {
        Submit("1", configure: task => task.MaxRetries = 0);
        TakeAttempt();
        Register("greeter-2", "node-b");

        Members.Remove("node-a");
        Check();

        AgentOf(TakeAttempt()).ShouldBe("greeter-2");
    }

    [Fact]
    public void An_unreachable_node_keeps_its_work_while_it_renews_its_leases()
    {
        Submit("1");
        TakeAttempt();
        Register("greeter-2", "node-b");

        Unreachable.Add("node-a");
        Pass(seconds: 60);
        Started().ShouldBeEmpty();

        Frozen.Add("node-a");
        Pass(seconds: 3);
        Started().ShouldBe(["1"]);
    }

    [Fact]
    public void A_node_that_renews_no_leases_loses_its_work()
    {
        Submit("1");
        TakeAttempt();
        Pass(seconds: 1);
        Register("greeter-2", "node-b");

        Frozen.Add("node-a");
        Pass(seconds: 4.5);
        Started().ShouldBeEmpty();
        Pass(seconds: 1);

        AgentOf(TakeAttempt()).ShouldBe("greeter-2");
    }

    [Fact]
    public void An_attempt_that_nobody_confirms_is_told_again_and_then_given_to_another_agent()
    {
        Submit("1");
        var attempt = TakeAttempt();

        Frozen.Add("node-a");
        Pass(seconds: 2);
        Clock.Advance(TimeSpan.FromMilliseconds(100));
        Check().ShouldBe([attempt]);
        Submit("2");
        Started().ShouldBeEmpty();
        Register("greeter-2", "node-b");
        Check().ShouldBeEmpty();
        Started().ShouldBe(["2"]);

        Pass(seconds: 3);
        AgentOf(TakeAttempt()).ShouldBe("greeter-2");
    }

    [Fact]
    public void An_agent_on_the_move_gets_no_work_although_what_it_began_goes_on()
    {
        Submit("1");
        Pass(seconds: 1);
        var renewal = new RenewLeases { Node = "node-a", Attempts = { TakeAttempt() } };

        Submit("2");
        for (var step = 0; step < 5; step++)
        {
            Clock.Advance(TimeSpan.FromMilliseconds(500));
            Check();
            Queue.Renew(renewal);
        }

        Submit("3");
        Started().ShouldBe(["2"]);
    }

    [Fact]
    public void An_agent_that_answers_after_all_gets_work_again()
    {
        Submit("1");
        var attempt = TakeAttempt();
        Frozen.Add("node-a");
        Pass(seconds: 2.5);
        Submit("2");
        Started().ShouldBeEmpty();

        Renew("node-a").ShouldBeEmpty();
        Check();

        Started().ShouldBe(["2"]);
        Queue.Find(attempt)!.Info.State.ShouldBe(TaskState.InProgress);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leases_begin_anew_when_a_coordinator_starts(bool fromSnapshot)
    {
        Submit("1");
        var attempt = TakeAttempt();
        Pass(seconds: 1);

        Clock.Advance(TimeSpan.FromMinutes(1));
        TakeOver(fromSnapshot);

        Pass(seconds: 10);
        Queue.Find(attempt).ShouldNotBeNull();
    }

    [Theory]
    [InlineData(60, 0)]
    [InlineData(0, 60)]
    [InlineData(0, -60)]
    public void Nobody_loses_work_because_the_coordinator_was_frozen_or_its_clock_was_set(int frozen, int setBy)
    {
        Submit("1");
        var attempt = TakeAttempt();
        Pass(seconds: 1);

        Clock.Advance(TimeSpan.FromSeconds(frozen));
        Clock.Set(TimeSpan.FromSeconds(setBy));
        Check();
        Pass(seconds: 10);
        Queue.Find(attempt).ShouldNotBeNull();

        Frozen.Add("node-a");
        Pass(seconds: 6);
        Queue.Find(attempt).ShouldBeNull();
    }

    [Fact]
    public void A_coordinator_that_was_frozen_writes_before_anybody_hears_from_it()
    {
        // If another one has taken over meanwhile, this cannot be written.
        var written = Journal.Count;
        Clock.Advance(TimeSpan.FromSeconds(3));
        Queue.NoticePause();
        Queue.NoticePause();

        Journal.Skip(written).ShouldHaveSingleItem().CoordinatorStarted.Epoch.ShouldBe(Queue.Epoch);
    }

    [Fact]
    public void Only_the_newest_attempt_ends_its_task()
    {
        Submit("1");
        var old = TakeAttempt();
        Members.Remove("node-a");
        Register("greeter-2", "node-b");
        Check();
        var newest = TakeAttempt();

        Complete(old);
        StateOf("1").ShouldBe(TaskState.Assigned);
        Queue.Renew(new RenewLeases { Node = "node-a", Attempts = { old, newest } }).ShouldBe([old]);
        Complete(newest);

        StateOf("1").ShouldBe(TaskState.Completed);
    }

    [Fact]
    public void Tokens_grow_from_attempt_to_attempt_and_from_coordinator_to_coordinator()
    {
        Submit("1");
        Submit("2");
        TakeOver(fromSnapshot: true);
        Submit("3");
        TakeOver(fromSnapshot: false);
        Submit("4");

        var tokens = TakeAttempts().ConvertAll(attempt => attempt.Token);

        tokens.Zip(tokens.Skip(1), (last, next) => next.IsNewerThan(last)).ShouldAllBe(isNewer => isNewer);
    }

    [Fact]
    public void A_rejected_attempt_goes_to_another_agent()
    {
        Submit("1", configure: task => task.MaxRetries = 0);
        Register("greeter-2", "node-b");

        Queue.Reject(new AttemptRejected { Attempt = TakeAttempt(), Problem = new Problem { Code = "agent-inactive" } });

        AgentOf(TakeAttempt()).ShouldBe("greeter-2");
    }

    [Fact]
    public void A_rejection_that_comes_after_the_work_has_begun_is_ignored()
    {
        Submit("1");
        var attempt = TakeAttempt();
        Pass(seconds: 1);

        // It was told twice, and the agent was paused in between.
        Queue.Reject(new AttemptRejected { Attempt = attempt, Problem = new Problem { Code = "agent-inactive" } });

        Queue.Find(attempt).ShouldNotBeNull();
    }

    [Fact]
    public void A_task_whose_processes_keep_dying_is_given_up()
    {
        Submit("1", configure: task => task.MaxRetries = 0);

        for (var crash = 1; crash <= Options.MaxCrashes; crash++)
        {
            StateOf("1").ShouldBe(TaskState.Assigned);
            Crash($"node-{crash}");
        }

        EndOf("1")!.Problem.Code.ShouldBe("max-crashes-exceeded");
    }

    [Fact]
    public void A_task_of_the_network_itself_is_never_given_up()
    {
        Register("greeter-1", "node-a", ".push");
        Submit("1", ".push", task => task.MaxRetries = 0);

        for (var crash = 1; crash <= Options.MaxCrashes; crash++) Crash($"node-{crash}", ".push");

        StateOf("1").ShouldBe(TaskState.Assigned);
    }

    [Fact]
    public void A_process_that_dies_before_it_says_anything_may_have_died_of_its_task()
    {
        Submit("1");

        Frozen.Add("node-a");
        Unreachable.Add("node-a");
        Pass(seconds: 2.5);

        Queue.FindOpen("1")!.Info.Crashes.ShouldBe(1);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void So_may_the_unknown_node_of_a_conversation_that_has_not_answered(bool leaves, int crashes)
    {
        Submit("1", configure: task => task.Agent = "greeter@alice");

        if (leaves) Renew("node-b", leaving: true);
        Members.Remove("node-b");
        Check();

        Queue.FindOpen("1")!.Info.Crashes.ShouldBe(crashes);
    }

    [Fact]
    public void Each_node_runs_one_task_at_a_time_whose_processes_died_twice()
    {
        foreach (var id in (string[])["1", "2", "3"]) Submit(id);
        Crash("node-1");
        Started();
        Crash("node-2");
        var first = TakeAttempt();

        Members.Add("node-3");
        Register("greeter-3", "node-3");
        Check();
        Started().ShouldBe(["2"]);
        Submit("harmless");
        Started().ShouldBe(["harmless"]);
        Complete(first);

        Started().ShouldBe(["3"]);
    }

    [Fact]
    public void Only_the_task_at_work_is_blamed_when_its_process_dies()
    {
        Submit("1");
        Submit("1.call", configure: task => task.ParentId = "1");

        foreach (var node in (string[])["node-1", "node-2", "node-3", "node-4", "node-5"]) Crash(node);

        StateOf("1.call").ShouldBe(TaskState.Failed);
        StateOf("1").ShouldBe(TaskState.Assigned);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_task_that_crashes_while_its_question_is_open_is_given_up_after_twenty_crashes(bool fromSnapshot)
    {
        Submit("1");
        Ask("1.question", "1");

        CrashTimes(19);
        TakeOver(fromSnapshot);
        StateOf("1").ShouldBe(TaskState.Assigned);
        Crash("node-last");

        EndOf("1")!.Problem.Code.ShouldBe("max-crashes-exceeded");
        EndOf("1")!.Problem.Message.ShouldStartWith("The process crashed 20 times");
        StateOf("1.question").ShouldBe(TaskState.Cancelled);
    }

    [Fact]
    public void The_parent_of_such_a_task_is_not_blamed()
    {
        Submit("1");
        Submit("1.call", configure: task => task.ParentId = "1");
        Ask("1.call.question", "1.call");

        CrashTimes(20);

        StateOf("1.call").ShouldBe(TaskState.Failed);
        StateOf("1").ShouldBe(TaskState.Assigned);
    }

    [Fact]
    public void A_task_outlives_any_number_of_sub_tasks_that_crash_its_process()
    {
        Submit("1");
        Ask("1.question", "1");
        var calls = Enumerable.Range(1, 10).Select(number => $"1.{number}").ToList();
        foreach (var id in calls) Submit(id, configure: task => task.ParentId = "1");

        // All crash twice together, and then three times alone.
        CrashTimes(2 + (3 * calls.Count));

        calls.ShouldAllBe(id => StateOf(id) == TaskState.Failed);
        StateOf("1").ShouldBe(TaskState.Assigned);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_crashes_of_a_task_with_sub_tasks_are_forgotten_when_it_sleeps_or_one_of_them_ends(bool sleeps)
    {
        Submit("1");
        Ask("1.first", "1");
        Ask("1.second", "1");
        CrashTimes(19);

        if (sleeps) Queue.Complete(new AttemptResult { Attempt = TakeAttempts()[^1], Node = "node-19", Sleeps = true, RetryAfter = 1 });
        else Queue.Cancel(new CancelTasks { TaskId = "1.first" });
        CrashTimes(19);

        StateOf("1").ShouldBe(TaskState.Assigned);
    }

    [Fact]
    public void A_suspect_that_waits_for_a_sub_task_does_not_hold_it_up()
    {
        Submit("1");
        Crash("node-1");
        Crash("node-2");
        Submit("1.call", configure: task => task.ParentId = "1");
        Crash("node-3");
        Started();
        Crash("node-4");

        Started().ShouldBe(["1", "1.call"], ignoreOrder: true);
    }

    [Fact]
    public void What_a_leaving_node_could_not_finish_has_not_crashed()
    {
        Submit("1");
        Pass(seconds: 1);

        Renew("node-a", leaving: true);
        Members.Remove("node-a");
        Check();

        Queue.FindOpen("1")!.Info.Crashes.ShouldBe(0);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_late_result_is_recorded_once_and_changes_nothing(bool hasEnded)
    {
        Submit("1");
        var late = TakeAttempt();
        Crash("node-1");
        var newest = TakeAttempt();
        if (hasEnded) Complete(newest);

        Complete(late);
        Complete(late);
        TakeOver(fromSnapshot: true);
        Complete(late);

        Journal.Count(happened => happened.LateResult is not null).ShouldBe(1);
        Queue.GetStatistics().Totals.LateResults.ShouldBe(1);
        StateOf("1").ShouldBe(hasEnded ? TaskState.Completed : TaskState.Assigned);
    }

    [Fact]
    public void What_a_late_result_says_is_not_kept()
    {
        Submit("1");
        var late = TakeAttempt();
        Crash("node-1");
        Complete(TakeAttempt());

        Queue.Complete(new AttemptResult { Attempt = late, Outcome = TaskState.Completed, Output = Payload.FromObject("secret") });

        Journal[^1].LateResult.Output.ShouldBeNull();
    }

    [Fact]
    public void A_result_told_twice_is_not_late()
    {
        Submit("1");
        var first = TakeAttempt();
        Fail(first);
        Pass(seconds: 1.5);
        var second = TakeAttempt();

        Fail(first);
        Complete(second);
        Complete(second);
        Fail(first);

        Journal.ShouldAllBe(happened => happened.LateResult == null);
    }

    /// <summary>The node on which everything runs dies, and another one takes its agent.</summary>
    private void Crash(string next, string capability = "greet")
    {
        Pass(seconds: 1);
        Members.Clear();
        Members.Add(next);
        Register("greeter-1", next, capability);
        Check();
    }

    private void CrashTimes(int count)
    {
        for (var crash = 1; crash <= count; crash++) Crash($"node-{crash}");
    }

    private void Ask(string id, string parentId) => Submit(id, "ask-person", task => task.ParentId = parentId);
}
