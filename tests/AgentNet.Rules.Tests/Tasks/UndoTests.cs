using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class UndoTests : TaskQueueTest
{
    public UndoTests()
    {
        Register("greeter-1", "node-a");
        Check();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_cancelled_task_stops_its_attempt_undoes_its_work_and_then_ends_once(bool fromSnapshot)
    {
        var forward = StartWithUndo("1");

        Cancel("1").ShouldBe(1);
        Cancel("1").ShouldBe(0);
        TakeOver(fromSnapshot);

        Queue.FindStopping(new RenewLeases { Attempts = { forward } }).ShouldBe([forward]);
        Allow("1").ShouldBeFalse();
        Refuse(Task("1.a", configure: task => task.ParentId = "1")).ShouldBe("parent-ended");
        Started().ShouldBeEmpty();

        Complete(forward);
        EndOf("1").ShouldBeNull();
        Undo(TakeAttempt());
        EndOf("1")!.State.ShouldBe(TaskState.Cancelled);
    }

    [Fact]
    public void A_task_that_completes_undoes_nothing()
    {
        Complete(StartWithUndo("1"));

        StateOf("1").ShouldBe(TaskState.Completed);
    }

    [Fact]
    public void A_task_that_completes_with_losers_keeps_its_result_until_they_are_undone()
    {
        var result = Payload.OfBytes("1"u8.ToArray(), "");
        Queue.Complete(new AttemptResult { Attempt = StartWithUndo("1"), Node = "node-a", Outcome = TaskState.Completed, Output = result, HasLosers = true });

        Cancel("1").ShouldBe(0);
        Undo(TakeAttempt());

        (EndOf("1")!.State, EndOf("1")!.Result).ShouldBe((TaskState.Completed, result));
    }

    [Fact]
    public void A_task_is_undone_only_after_its_last_retry_and_ends_with_that_failure()
    {
        Fail(StartWithUndo("1", task => task.MaxRetries = 1));
        Queue.FindOpen("1")!.Info.IsUndoing.ShouldBeFalse();
        Pass(seconds: 5);
        Fail(TakeAttempt(), "no-stock");

        Undo(TakeAttempt());

        (EndOf("1")!.State, EndOf("1")!.Problem.Code).ShouldBe((TaskState.Failed, "no-stock"));
    }

    [Fact]
    public void A_sleeping_task_is_undone_after_its_deadline()
    {
        Sleep(StartWithUndo("1", task => task.Deadline = Now + 5000));
        Pass(seconds: 6);

        Undo(TakeAttempt());

        (EndOf("1")!.State, EndOf("1")!.Problem.Code).ShouldBe((TaskState.TimedOut, "deadline-passed"));
    }

    [Fact]
    public void A_task_that_crashes_too_often_is_undone_and_an_undo_that_does_is_held()
    {
        Options.MaxCrashes = 1;
        Crash(StartWithUndo("1"));
        Queue.FindOpen("1")!.IsUndoing.ShouldBeTrue();

        Crash(TakeAttempt());

        var held = Queue.TakeSlept().Last();
        held.IsHeld.ShouldBeTrue();
        held.Problem.Message.ShouldEndWith("(undo-crashed)");
    }

    [Fact]
    public void An_undo_has_the_default_retries_and_timeout_and_then_holds_its_task()
    {
        Fail(StartWithUndo("1", task => (task.MaxRetries, task.Timeout) = (0, 1000)));
        for (var retry = 0; retry <= Options.MaxRetries; retry++)
        {
            Pass(seconds: 20);
            FailUndo(TakeAttempt());
        }

        var held = Queue.TakeSlept().Last();
        held.IsHeld.ShouldBeTrue();
        held.Problem.Message.ShouldStartWith("The bank is closed. Correct");

        Queue.Recall(held);
        Queue.Start(new StartTask { TaskId = "1" }).ShouldBeNull();
        Undo(TakeAttempt());
        StateOf("1").ShouldBe(TaskState.Failed);
    }

    [Fact]
    public void Each_undo_has_all_retries()
    {
        Fail(StartWithUndo("1"), permanent: true);
        for (var undo = 0; undo < 8; undo++)
        {
            FailUndo(TakeAttempt(), hasUndone: true);
            Pass(seconds: 20);
        }

        Undo(TakeAttempt());
        StateOf("1").ShouldBe(TaskState.Failed);
    }

    [Fact]
    public void Sub_tasks_are_undone_first_also_below_a_task_without_an_undo()
    {
        var root = StartWithUndo("1");
        Submit("1.a", configure: task => task.ParentId = "1");
        TakeAttempt();
        Sleep(StartWithUndo("1.a.b", task => task.ParentId = "1.a"));

        Cancel("1").ShouldBe(3);
        Complete(root);
        var deepest = TakeAttempt();
        deepest.TaskId.ShouldBe("1.a.b");
        Undo(deepest);
        Undo(TakeAttempt());

        Journal.Where(happened => happened.Ended is not null).Select(happened => happened.TaskId).ShouldBe(["1.a.b", "1.a", "1"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_running_sub_task_that_its_parent_can_undo_may_finish(bool finishes)
    {
        var root = StartWithUndo("1");
        Submit("1.a", configure: task => (task.ParentId, task.HasUndo) = ("1", true));
        var subTask = TakeAttempt();
        Cancel("1");
        Complete(root);

        // Only another attempt can tell what a lost one has done.
        Crash(subTask);
        subTask = TakeAttempt();
        if (finishes) Complete(subTask);
        else Fail(subTask);

        StateOf("1.a").ShouldBe(finishes ? TaskState.Completed : TaskState.Cancelled);
        TakeAttempt().TaskId.ShouldBe("1");
    }

    [Theory]
    [InlineData(true, TaskState.Completed, "warning undo-missing")]
    [InlineData(false, TaskState.Cancelled, "warning undo-uncertain")]
    public void A_running_sub_task_without_an_undo_is_awaited_and_never_begun_again(bool finishes, TaskState state, string warning)
    {
        var root = StartWithUndo("1");
        Submit("1.a", configure: task => task.ParentId = "1");
        var subTask = TakeAttempt();
        Cancel("1");
        Complete(root);
        TakeOver(fromSnapshot: false);
        Queue.FindOpen("1")!.IsUndoing.ShouldBeFalse();

        if (finishes) Complete(subTask);
        else Crash(subTask);

        StateOf("1.a").ShouldBe(state);
        Queue.FindOpen("1")!.Info.Steps.ShouldContain(step => step.Name.StartsWith(warning, StringComparison.Ordinal));
        Queue.FindOpen("1")!.IsUndoing.ShouldBeTrue();
    }

    [Fact]
    public void A_budget_and_a_full_queue_do_not_stop_an_undo()
    {
        Fail(StartWithUndo("1", task => task.Budget = new Budget { Tokens = 1, Depth = 1 }), permanent: true);
        TakeAttempt();
        Options.MaxOpen = 0;

        Submit("1.a", configure: task => (task.ParentId, task.IsOfUndo) = ("1", true));
        var refund = TakeAttempt();
        Submit("1.a.b", configure: task => task.ParentId = "1.a");
        var step = new TaskStep { Name = "model 1", Usage = new Usage { InputTokens = 100, OutputTokens = 100 } };

        Queue.Reserve(new ReserveBudget { Attempt = refund, Step = step }).ShouldBeOfType<BudgetReserved>().OutputTokens.ShouldBe(100);
        Refuse(Task("1.late", configure: task => task.ParentId = "1")).ShouldBe("parent-ended");
    }

    [Fact]
    public void Only_the_agents_that_have_named_an_undo_run_it()
    {
        var forward = StartWithUndo("1");
        Register("worker-1", "node-b");
        Fail(forward, permanent: true);

        for (var retry = 0; retry < 5; retry++)
        {
            var undo = TakeAttempt();
            AgentOf(undo).ShouldBe("greeter-1");
            FailUndo(undo, hasUndone: true);
            Pass(seconds: 20);
        }
    }

    [Fact]
    public void The_result_of_forward_work_under_the_token_of_an_undo_ends_nothing()
    {
        Fail(StartWithUndo("1"), permanent: true);

        Complete(TakeAttempt());

        EndOf("1").ShouldBeNull();
        TakeAttempt().TaskId.ShouldBe("1");
    }

    [Fact]
    public void Giving_up_ends_the_task_as_decided()
    {
        Fail(StartWithUndo("1"), "no-stock", permanent: true);

        Queue.Cancel(new CancelTasks { TaskId = "1", GivesUpUndo = true }).ShouldBe(1);

        EndOf("1")!.Problem.Code.ShouldBe("no-stock");
    }

    private AttemptId StartWithUndo(string id, Action<TaskRequest>? configure = null)
    {
        Submit(id, configure: configure);
        Allow(id).ShouldBeTrue();
        return TakeAttempt();
    }

    private bool Allow(string id) => Queue.Allow(new BeginEffect { TaskId = id, Pool = "greeter" }).IsAllowed;

    private int Cancel(string id) => Queue.Cancel(new CancelTasks { TaskId = id });

    private void Sleep(AttemptId attempt) => Queue.Complete(new AttemptResult { Attempt = attempt, Node = "node-a", Sleeps = true, RetryAfter = 1_000_000 });

    private void Crash(AttemptId attempt) => Queue.Reject(new AttemptRejected { Attempt = attempt, HasCrashed = true, Problem = new Problem("node-lost", "Gone.") });

    private void Undo(AttemptId attempt) =>
        Queue.Complete(new AttemptResult { Attempt = attempt, Node = "node-a", Outcome = TaskState.Completed, IsOfUndo = true });

    private void FailUndo(AttemptId attempt, bool hasUndone = false) => Queue.Complete(new AttemptResult
    {
        Attempt = attempt, Node = "node-a", Outcome = TaskState.Failed, IsOfUndo = true, HasUndone = hasUndone,
        Problem = new Problem(Problem.UndoFailed, "The bank is closed."),
    });
}
