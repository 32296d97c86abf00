using AgentNet.Caps;
using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class OriginTests : TaskQueueTest
{
    public OriginTests()
    {
        Register("greeter-1", "node-a");
        Register("mailer-1", "node-a", "mail");
        Check();
    }

    protected override Dictionary<string, CapOptions> Caps => new()
    {
        ["parallel"] = new() { For = "person", Running = 1, AtLimit = "wait" },
        ["requests"] = new() { For = "person", Tasks = 2, Per = "minute" },
        ["mails"] = new() { For = "network", Capability = "mail", Running = 1 },
        ["orders"] = new() { For = "label", Label = "order", Running = 1 },
    };

    [Fact]
    public void Caps_do_not_count_work_again_that_follows_from_a_task()
    {
        Submit(new TaskRequest(Task("1")) { Person = "ann" });

        foreach (var id in (string[])["a", "b", "c"]) Begin("1", Task(id)).ShouldBeNull();
        TakeOver(fromSnapshot: true);
        Begin("c", Task("d")).ShouldBeNull();
        Submit(new TaskRequest(Task("2")) { Person = "ann" });

        Started().ShouldBe(["1", "a", "b", "c", "d"]);
        Refuse(new TaskRequest(Task("3")) { Person = "ann" }).ShouldBe("rate-limited");
    }

    [Fact]
    public void A_cap_counts_work_if_it_has_not_counted_its_origin()
    {
        Submit(new TaskRequest(Task("1")) { Person = "ann", Labels = { "order=7" } });

        Begin("1", Task("mail", "mail")).ShouldBeNull();
        Begin("mail", Task("reply", "mail")).ShouldBeNull();
        Begin("1", Task("second", "mail")).ShouldBe("rate-limited");
        Begin("1", new TaskRequest(Task("same")) { Labels = { "order=7" } }).ShouldBeNull();
        Begin("1", new TaskRequest(Task("other")) { Labels = { "order=8" } }).ShouldBeNull();
        Begin("1", new TaskRequest(Task("again")) { Labels = { "order=8" } }).ShouldBe("rate-limited");
        Begin("1", new TaskRequest(Task("bob-1")) { Person = "bob" }).ShouldBeNull();
        Begin("1", new TaskRequest(Task("bob-2")) { Person = "bob" }).ShouldBeNull();
        Started().ShouldNotContain("bob-2");
    }

    [Fact]
    public void Work_shares_the_budget_of_its_origin_and_later_keeps_what_was_left()
    {
        Submit("1", configure: task => task.Budget = new Budget { Tokens = 1000 });
        var first = TakeAttempt();
        Reserve(first, "model 1", 100).ShouldBe(100);
        Begin("1", Task("a"));
        Begin("1", Task("b"));
        var attempts = TakeAttempts();
        var (a, b) = (attempts[0], attempts[1]);

        Reserve(a, "model 1", 600).ShouldBe(600);
        TakeOver(fromSnapshot: true);
        Reserve(b, "model 1", 600).ShouldBe(300);
        Reserve(first, "model 2", 600).ShouldBe(0);

        Begin("1", Task("late"));
        var late = TakeAttempt();
        Complete(first);
        Reserve(a, "model 2", 600).ShouldBe(300);
        Reserve(late, "model 1", 600).ShouldBe(0, "A budget that is used up must not become one without a limit.");
    }

    [Fact]
    public void Sub_tasks_of_hidden_work_are_hidden_except_questions_to_its_person()
    {
        Submit(new TaskRequest(Task("1")) { Person = "ann" });
        Begin("1", Task("a"));
        Begin("1", new TaskRequest(Task("gift")) { Person = "bob" });
        Submit(
            new TaskRequest(Task("a.check")) { ParentId = "a", Person = "ann" },
            new TaskRequest(Task("a.ask", "ask-person")) { ParentId = "a", Person = "ann", Addressee = "person" });

        ((string[])["1", "a", "gift", "a.check", "a.ask"]).Where(id => Queue.FindOpen(id)!.Info.IsHiddenFromPerson).ShouldBe(["a", "a.check"]);
    }

    [Fact]
    public void A_request_is_the_same_as_before_its_program_passed_the_list_on()
    {
        Submit("a");
        var origin = new WorkOrigin { Only = CapabilityList.Of(["greet"]) };
        var again = Task("a");
        origin.ApplyTo(again);

        Queue.Submit(new SubmitTasks { Tasks = { again }, WorkOrigin = origin }, out var answer).ShouldBeNull();

        answer.Tasks[0].Existing.ShouldBeTrue();
    }

    /// <summary>Submits a task as the agent of another one does, and returns the code of the refusal.</summary>
    private string? Begin(string from, TaskRequest request)
    {
        var task = Queue.FindOpen(from)!;
        var origin = Queue.DescribeOrigin(task) ?? new WorkOrigin { Person = task.Request.Person, Counted = { task.Request.Capability } };
        (origin.KeepsPerson, origin.IsHidden) = (true, true);
        origin.Labels.Add(task.Info.Labels);
        origin.ApplyTo(request);
        return Queue.Submit(new SubmitTasks { Tasks = { request }, WorkOrigin = origin }, out _)?.Code;
    }

    private long Reserve(AttemptId attempt, string name, int tokens) => Queue
        .Reserve(new ReserveBudget { Attempt = attempt, Step = new TaskStep { Name = name, Usage = new Usage { OutputTokens = tokens } } })
        .ShouldBeOfType<BudgetReserved>().OutputTokens;
}
