using AgentNet.Messages;
using AgentNet.Rules.Tests.Tasks;

namespace AgentNet.Rules.Tests.Balancing;

/// <summary>Who gets how much under which strategy. Each capability here is named after its own; "greet" has the default.</summary>
public sealed class StrategyTests : TaskQueueTest
{
    private int _tasks;

    [Fact]
    public void Round_robin_goes_from_one_agent_to_the_next_however_busy_they_are()
    {
        RegisterAgents(3, "round-robin");
        var first = Enumerable.Range(0, 3).Select(_ => Start("round-robin")).ToList();
        var order = first.ConvertAll(AgentOf);
        Complete(first[2]);

        order.ShouldBe(["greeter-1", "greeter-2", "greeter-3"], ignoreOrder: true);
        Enumerable.Range(0, 6).Select(_ => AgentOf(Start("round-robin"))).ShouldBe([.. order, .. order]);
    }

    [Fact]
    public void Capability_score_gives_more_to_the_faster_agent_and_something_to_everybody()
    {
        RegisterAgents(3, "capability-score");

        var done = Work(300, "capability-score", agent => agent == "greeter-1" ? 1 : 0.1);

        done["greeter-1"].ShouldBeInRange(15, 60);
        done["greeter-2"].ShouldBeInRange(90, 180);
        done["greeter-3"].ShouldBeInRange(90, 180);
    }

    [Theory]
    [InlineData("weighted-round-robin", 0)]
    [InlineData("weighted-random", 60)]
    public void A_task_may_be_given_out_by_weight(string strategy, int tolerance)
    {
        for (var weight = 1; weight <= 3; weight++) Register($"greeter-{weight}", "node-a", configure: agent => agent.Weight = weight);
        Check();

        var done = Enumerable.Range(0, 600).CountBy(_ => ChooseBy(strategy)).ToDictionary();
        done["greeter-1"].ShouldBeInRange(100 - tolerance, 100 + tolerance);
        done["greeter-3"].ShouldBeInRange(300 - tolerance, 300 + tolerance);

        // One that comes later does not get all that it has missed.
        Register("greeter-4", "node-a");
        Enumerable.Range(0, 70).Count(_ => ChooseBy(strategy) == "greeter-4").ShouldBeInRange(1, 25);
        Refuse(Task("wrong", configure: task => task.Strategy = "cheapest")).ShouldBe("invalid-request");
    }

    [Theory]
    [InlineData("greet")]
    [InlineData("round-robin")]
    [InlineData("capability-score")]
    public void An_agent_that_fails_gets_less_until_it_works_again(string capability)
    {
        RegisterAgents(2, capability);

        Work(100, capability, _ => 0.1, failing: "greeter-1")["greeter-1"].ShouldBeInRange(1, 25);
        Pass(seconds: 300);

        Work(100, capability, _ => 0.1)["greeter-1"].ShouldBeInRange(30, 70);
    }

    [Fact]
    public void What_no_agent_could_do_is_not_held_against_the_one_that_tried()
    {
        RegisterAgents(2, "greet");

        Work(100, "greet", _ => 0.1, failing: "greeter-1", isPermanent: true)["greeter-1"].ShouldBeInRange(30, 70);
    }

    [Theory]
    [InlineData("greet")]
    [InlineData("round-robin")]
    [InlineData("capability-score")]
    public void An_agent_that_is_nearly_full_comes_last(string capability)
    {
        Register("greeter-1", "node-a", capability, maxConcurrency: 5);
        Check();
        for (var task = 0; task < 4; task++) Start(capability);
        Register("greeter-2", "node-a", capability);

        for (var task = 0; task < 20; task++) AgentOf(Start(capability)).ShouldBe("greeter-2");
    }

    [Theory]
    [InlineData("greet")]
    [InlineData("round-robin")]
    [InlineData("capability-score")]
    public void A_retry_goes_to_another_agent(string capability)
    {
        RegisterAgents(2, capability);
        for (var task = 0; task < 10; task++)
        {
            var attempt = Start(capability);
            var failed = AgentOf(attempt);
            Fail(attempt);
            Pass(seconds: 1.5);

            var next = TakeAttempt();
            AgentOf(next).ShouldNotBe(failed);
            Complete(next);
        }
    }

    [Fact]
    public void Each_attempt_knows_why_it_got_its_agent()
    {
        RegisterAgents(3, "greet");
        for (var task = 0; task < 6; task++) Start("greet");

        var attempt = Start("greet");
        ChoiceOf(attempt).ShouldBe(new AgentChoice { Rivals = 3, Running = 2 });
        Fail(attempt);
        Pass(seconds: 1.5);

        ChoiceOf(TakeAttempt()).ShouldBe(new AgentChoice { Rivals = 2, PassedOver = 1, Running = 2 });
    }

    private void RegisterAgents(int count, string capability)
    {
        for (var number = 1; number <= count; number++) Register($"greeter-{number}", "node-a", capability);
        Check();
    }

    private string ChooseBy(string strategy)
    {
        Submit($"{++_tasks}", configure: task => task.Strategy = strategy);
        var attempt = TakeAttempt();
        var agent = AgentOf(attempt);
        Complete(attempt);
        return agent;
    }

    private AttemptId Start(string capability)
    {
        Submit($"{++_tasks}", capability);
        return TakeAttempt();
    }

    /// <summary>One task after the other. Returns how many each agent got.</summary>
    private Dictionary<string, int> Work(
        int tasks, string capability, Func<string, double> secondsOf, string failing = "", bool isPermanent = false)
    {
        var done = new Dictionary<string, int>();
        for (var task = 0; task < tasks; task++)
        {
            Submit($"{++_tasks}", capability, request => request.MaxRetries = 0);
            var attempt = TakeAttempt();
            var agent = AgentOf(attempt);
            done[agent] = done.GetValueOrDefault(agent) + 1;
            Clock.Advance(TimeSpan.FromSeconds(secondsOf(agent)));
            if (agent == failing) Fail(attempt, permanent: isPermanent);
            else Complete(attempt);
        }

        return done;
    }

    private AgentChoice ChoiceOf(AttemptId attempt) => Queue.Find(attempt)!.Attempt!.Choice;
}
