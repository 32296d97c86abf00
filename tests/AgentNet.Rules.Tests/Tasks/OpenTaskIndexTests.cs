using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class OpenTaskIndexTests : TaskQueueTest
{
    public static TheoryData<string> Filters { get; } = ["person", "thread", "pool", "capability", "batch", "prefix"];

    [Theory]
    [MemberData(nameof(Filters))]
    public void A_query_visits_no_task_of_the_backlog(string filter)
    {
        Register("greeter-1", "node-a");
        Check();
        for (var number = 0; number < 100; number++) Submit($"backlog-{number}", "report");
        Submit("turn-1", configure: task => (task.Agent, task.Person, task.BatchId) = ("greeter@ada", "ada", "monday"));
        var query = filter switch
        {
            "person" => new FindTasks { Person = "ada", Capability = "greet" },
            "thread" => new FindTasks { Agent = "greeter@ada" },
            "pool" => new FindTasks { Agent = "greeter" },
            "capability" => new FindTasks { Capability = "greet" },
            "batch" => new FindTasks { BatchId = "monday" },
            _ => new FindTasks { IdPrefix = "turn-" },
        };

        Queue.Index.FindCandidates(query).Select(task => task.Id).ShouldBe(["turn-1"]);

        Queue.Cancel(new CancelTasks { TaskId = "turn-1" });
        Queue.Index.FindCandidates(query).ShouldBeEmpty();
    }

    [Fact]
    public void A_task_is_found_under_the_agent_that_it_gets_later()
    {
        Submit("early");
        Queue.Index.FindCandidates(new FindTasks { Agent = "greeter-1" }).ShouldBeEmpty();

        Register("greeter-1", "node-a");
        Check();

        Queue.Index.FindCandidates(new FindTasks { Agent = "greeter-1" }).Select(task => task.Id).ShouldBe(["early"]);
    }
}
