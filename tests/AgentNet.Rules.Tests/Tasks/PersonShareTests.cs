using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>A person may have 20 of the network's 200 open tasks, and 10 of the 30 of the tenant acme.</summary>
public sealed class PersonShareTests : TaskQueueTest
{
    public PersonShareTests()
    {
        Options.MaxOpen = 200;
        Options.SharePerPerson = 0.1;
        Register("greeter-1", "node-a");
        Check();
    }

    protected override Dictionary<string, TenantOptions> Tenants => new() { ["acme"] = new() { MaxOpen = 30 } };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Waiting_approvals_use_up_only_the_share_of_their_person_also_after_a_failover(bool fromSnapshot)
    {
        for (var number = 1; number <= 10; number++) Submit(Of("ada", $"{number}"));
        for (var number = 1; number <= 10; number++) Submit(Of("ada", $"{number}.q", OpenTask.QuestionCapability, parent: $"{number}"));
        TakeOver(fromSnapshot);

        Refuse(Of("ada", "11")).ShouldBe("rate-limited");
        Queue.Admit(new AdmitExchange { Task = Of("ada", "11") }).ShouldBeOfType<Problem>().Message.ShouldContain("20 open tasks, and your share is 20");
        Submit(Of("ada", "10")).Single().Existing.ShouldBeTrue();
        Submit(Of("ben", "of-ben"), Of("ada", "shop~11"), Task("of-nobody"));

        Queue.Cancel(new CancelTasks { TaskId = "1" });
        Submit(Of("ada", "11"));
    }

    [Fact]
    public void Accepted_work_goes_on_beyond_the_share()
    {
        Submit(Batch("ada", "", 20));

        Submit(Of("ada", "1.call", parent: "1"));
        Submit(Of("ada", "budget", OpenTask.QuestionCapability));
        Queue.Submit(new SubmitTasks { Tasks = { Of("ada", "begun") }, WorkOrigin = new WorkOrigin { Person = "ada" } }, out _).ShouldBeNull();
    }

    [Fact]
    public void The_events_of_questions_neither_count_nor_are_rejected()
    {
        Register("mail-1", "node-a", QuestionEvents.Asked, configure: agent => agent.Capabilities.Add(QuestionEvents.Ended));
        Check();
        Submit(Batch("ada", "", 18));
        Submit(Of("ada", "1.q", OpenTask.QuestionCapability, parent: "1"));
        Queue.ReportQuestions();

        Submit(Of("ada", "last"));
        Submit(Of("ada", "2.q", OpenTask.QuestionCapability, parent: "2"));
        Queue.ReportQuestions();

        Queue.OpenTasks.Count(task => task is { Request.Capability: QuestionEvents.Asked, Info.Owner: "ada" }).ShouldBe(2);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Tasks_that_sleep_in_the_store_count_only_where_they_use_up_a_limit(bool fromSnapshot)
    {
        Submit([.. Batch("ada", "acme~", 10), .. Batch("ada", "", 20)]);
        foreach (var attempt in TakeAttempts())
            Queue.Complete(new AttemptResult { Attempt = attempt, Node = "node-a", Outcome = TaskState.Failed, Sleeps = true, RetryAfter = 5000 });
        Queue.OpenTasks.ShouldBeEmpty();
        TakeOver(fromSnapshot);

        Refuse(Of("ada", "acme~more")).ShouldBe("rate-limited");
        Submit(Of("ben", "acme~of-ben"), Of("ada", "more"));

        Pass(seconds: 6);
        Refuse(Of("ada", "acme~more")).ShouldBe("rate-limited");
        Queue.Cancel(new CancelTasks { TaskId = "acme~1" });
        Submit(Of("ada", "acme~more"));
    }

    [Fact]
    public void A_person_may_use_free_slots_but_cannot_fill_the_queue_for_them()
    {
        Options.MaxExchangesPerNode = 2;
        Check();
        for (var number = 1; number <= 4; number++) Send("ada", $"{number}").ShouldBeNull();
        TakeOver(fromSnapshot: true);

        Send("ada", "5").ShouldNotBeNull().Code.ShouldBe("rate-limited");
        Queue.Admit(new AdmitExchange { Task = Message("ada", "5") }).ShouldBeOfType<Problem>().Code.ShouldBe("rate-limited");
        Send("ben", "6").ShouldBeNull();

        Problem? Send(string person, string id) => Queue.Submit(new SubmitTasks { Tasks = { Message(person, id) }, IsAdmitted = true }, out _);

        static TaskRequest Message(string person, string id) => new(Of(person, id)) { Agent = $"greeter@{id}" };
    }

    [Fact]
    public void Without_a_share_one_person_can_fill_the_queue()
    {
        Options.SharePerPerson = 1;

        Submit(Batch("ada", "", 200));

        Refuse(Of("ben", "late")).ShouldBe("queue-full");
    }

    private static TaskRequest Of(string person, string id, string capability = "greet", string parent = "") =>
        new() { Id = id, Capability = capability, Person = person, ParentId = parent };

    private static TaskRequest[] Batch(string person, string prefix, int count) =>
        [.. Enumerable.Range(1, count).Select(number => Of(person, $"{prefix}{number}"))];
}
