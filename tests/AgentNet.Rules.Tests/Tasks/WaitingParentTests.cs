using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>The timeout and the place of a task that is awake while it waits for sub-tasks.</summary>
public sealed class WaitingParentTests : TaskQueueTest
{
    public WaitingParentTests()
    {
        Options.Timeout = TimeSpan.FromSeconds(10);
        Options.Limits["limited"] = 1;
        TakeOver(fromSnapshot: false);
        Register("limited-1", "node-a", "limited");
        Register("single-1", "node-a", "single", maxConcurrency: 1);
        Register("greeter-1", "node-a");
        Check();
    }

    protected override Dictionary<string, TenantOptions> Tenants => new() { ["acme"] = new() { MaxRunning = 1 } };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_default_timeout_counts_only_the_time_without_sub_tasks(bool fromSnapshot)
    {
        Submit("parent", configure: task => task.MaxRetries = 0);
        Pass(5);
        var subTask = Call("parent", timeout: 60_000);
        Pass(25);
        TakeOver(fromSnapshot);
        Pass(25);
        Complete(subTask);

        Pass(5);
        StateOf("parent").ShouldBe(TaskState.InProgress);
        Pass(4);
        StateOf("parent").ShouldBe(TaskState.TimedOut);
    }

    [Fact]
    public void The_default_timeout_of_a_later_attempt_stands_still_for_the_sub_tasks_of_an_earlier_one()
    {
        Submit("parent");
        var first = TakeAttempt();
        Call("parent", timeout: 60_000);
        Fail(first);

        Pass(50);

        Queue.FindOpen("parent")!.Info.AttemptCount.ShouldBe(2);
    }

    [Fact]
    public void A_timeout_of_the_task_itself_includes_its_sub_tasks()
    {
        Submit("parent", configure: task => (task.MaxRetries, task.Timeout) = (0, 10_000));
        Call("parent", timeout: 60_000);

        Pass(14);

        StateOf("parent").ShouldBe(TaskState.TimedOut);
    }

    [Theory]
    [InlineData("limited", true)]
    [InlineData("limited", false)]
    [InlineData("single", true)]
    [InlineData("single", false)]
    public void A_parent_needs_a_place_after_its_call_and_gets_it_before_new_tasks(string capability, bool fromSnapshot)
    {
        Submit("parent", capability, task => task.Timeout = 3000);
        var subTask = Call("parent");
        Submit("second", capability);
        Submit("third", capability);
        var second = TakeAttempt();

        Complete(subTask);
        TakeOver(fromSnapshot);
        Pass(8);
        EndOf("parent.call")!.ParentWaits.ShouldBeTrue();
        Queue.ExplainWait("parent")!.ShouldContain("needs a place");

        Complete(second);
        Pass(1);
        Queue.FindOpen("parent")!.IsWorking.ShouldBeTrue();
        Started().ShouldBeEmpty();
    }

    [Fact]
    public void A_parent_takes_the_place_that_its_own_sub_task_has_had()
    {
        Submit("acme~parent");
        var subTask = Call("acme~parent");
        Submit("acme~other");

        Complete(subTask);

        EndOf("acme~parent.call")!.ParentWaits.ShouldBeFalse();
        Started().ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_parent_that_ends_or_calls_again_no_longer_waits_for_a_place(bool ends)
    {
        Submit("parent", "limited");
        var subTask = Call("parent");
        Submit("second", "limited");
        Submit("third", "limited");
        var second = TakeAttempt();
        Complete(subTask);

        if (ends) Queue.Cancel(new CancelTasks { TaskId = "parent" });
        else Call("parent", "again");
        Complete(second);

        Started().ShouldBe(["third"]);
    }

    private AttemptId Call(string parent, string name = "call", long timeout = 0)
    {
        Submit($"{parent}.{name}", configure: task => (task.ParentId, task.Timeout) = (parent, timeout));
        return TakeAttempts()[^1];
    }
}
