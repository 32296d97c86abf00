using AgentNet.Messages;
using AgentNet.Messaging;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class DurableMessageTests : TaskQueueTest
{
    public DurableMessageTests() => Register("ledger-1", "node-a");

    [Theory]
    [InlineData("ledger", false)]
    [InlineData("ledger-1", true)]
    [InlineData("ledger@alice", true)]
    public void The_order_survives_priorities_a_retry_and_a_new_coordinator(string receiver, bool fromSnapshot)
    {
        Submit(Message("a", receiver), Message("b", receiver), new TaskRequest(Message("c", receiver)) { Priority = 10 });
        Fail(TakeAttempt());
        TakeOver(fromSnapshot);
        Started().ShouldBeEmpty();
        Queue.ExplainWait("c").ShouldEndWith("agentnet task a");

        Pass(2);
        foreach (var id in (string[])["a", "b", "c"])
        {
            var attempt = TakeAttempt();
            attempt.TaskId.ShouldBe(id);
            Complete(attempt);
        }
    }

    [Fact]
    public void Other_senders_tenants_and_people_do_not_wait()
    {
        Submit(Message("a"), Message("b"), Message("c", sender: "bank"), Message("acme~d"), new TaskRequest(Message("e")) { Person = "ada" });

        Started().ShouldBe(["a", "c", "acme~d", "e"]);
    }

    [Fact]
    public void A_message_that_expires_or_is_cancelled_lets_no_other_overtake()
    {
        Submit(Message("a"), new TaskRequest(Message("b")) { Deadline = Now + 1000 }, Message("c"), Message("d"));
        var first = TakeAttempt();
        Queue.Cancel(new CancelTasks { TaskId = "c" });
        Pass(2);

        StateOf("b").ShouldBe(TaskState.TimedOut);
        Started().ShouldBeEmpty();
        Fail(first, permanent: true);
        Started().ShouldBe(["d"]);
    }

    [Fact]
    public void A_task_that_sleeps_makes_way()
    {
        Submit(new TaskRequest(Message("a")) { Capability = "greet" }, Message("b"));
        Queue.Complete(new AttemptResult { Attempt = TakeAttempt(), Node = "node-a", Sleeps = true, RetryAfter = 60_000 });

        Started().ShouldBe(["b"]);
    }

    [Fact]
    public void A_message_that_crashes_its_process_does_not_do_so_forever()
    {
        Options.MaxCrashes = 1;
        Submit(Message("a"));
        Members.Remove("node-a");
        Check();

        EndOf("a")!.Problem.Code.ShouldBe("max-crashes-exceeded");
    }

    [Fact]
    public void The_same_message_at_a_later_time_is_accepted_once()
    {
        Submit(Message("a"));
        Pass(1);

        Submit(Message("a")).Single().Existing.ShouldBeTrue();
        Refuse(Message("a", sender: "bank")).ShouldBe("duplicate-id");
    }

    [Fact]
    public void A_handler_can_send_although_the_queue_is_full()
    {
        Options.MaxOpen = 1;
        Submit(Message("a"));

        Refuse(Message("b")).ShouldBe("queue-full");
        Submit(Message("c", sender: "ledger")).ShouldHaveSingleItem();
    }

    private TaskRequest Message(string id, string receiver = "ledger", string sender = "shop") => DurableMessage.ToTask(
        new AgentMessage { Id = id, Type = "book", Sender = sender, SentAt = Now, ExpiresAt = Now + 600_000 }, receiver, isCapability: false);
}
