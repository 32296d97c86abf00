using AgentNet.Messages;
using AgentNet.Rules.Tests.Tasks;

namespace AgentNet.Rules.Tests.Balancing;

/// <summary>The strategy that sends a task where it is predicted to end first.</summary>
public sealed class FastestTests : TaskQueueTest
{
    private const int Step = 50;

    private readonly Dictionary<string, int> _milliseconds = [];
    private readonly HashSet<string> _failing = [];
    private int _tasks;

    [Theory]
    [InlineData(100, 1_000, 50)]
    [InlineData(100, 1_000, 2_000)]
    [InlineData(5_000, 50_000, 2_000)]
    public void The_mean_latency_is_at_most_half_that_of_round_robin(int fast, int slow, int interval)
    {
        Add("fast-1", fast);
        Add("slow-1", slow);

        var learning = Work(200, interval).Average(agent => _milliseconds[agent]);

        learning.ShouldBeLessThan(Work(200, interval, "round-robin").Average(agent => _milliseconds[agent]) / 2);
    }

    [Fact]
    public void A_burst_also_uses_the_slower_agent()
    {
        Add("fast-1", 100);
        Add("slow-1", 300);
        Work(10, interval: 500);

        Work(40, interval: 0).Count(agent => agent == "slow-1").ShouldBeInRange(7, 11);
    }

    [Fact]
    public void A_new_agent_is_measured_at_once()
    {
        Add("old-1", 200);
        Work(10, interval: 500);
        Add("new-1", 50);

        Work(10, interval: 500).ShouldAllBe(agent => agent == "new-1");
    }

    [Fact]
    public void A_new_agent_that_hangs_does_not_attract_the_tasks()
    {
        Add("old-1", 5_000);
        Work(3, interval: 6_000);
        Add("new-1", 300_000);

        Work(10, interval: 6_000).Count(agent => agent == "new-1").ShouldBe(1);
    }

    [Fact]
    public void An_agent_that_has_become_faster_gets_the_tasks_again()
    {
        Add("steady-1", 500);
        Add("changing-1", 5_000);
        Work(40, interval: 1_000);
        _milliseconds["changing-1"] = 100;

        Work(60, interval: 1_000)[^20..].Count(agent => agent == "changing-1").ShouldBeGreaterThanOrEqualTo(19);
    }

    [Fact]
    public void An_agent_that_has_become_slower_loses_the_tasks()
    {
        Add("steady-1", 500);
        Add("changing-1", 100);
        Work(10, interval: 1_000);
        _milliseconds["changing-1"] = 5_000;

        Work(40, interval: 1_000).Count(agent => agent == "changing-1").ShouldBeLessThanOrEqualTo(6);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void An_agent_that_fails_quickly_is_not_fast(int tasksBefore)
    {
        Add("steady-1", 500);
        Add("broken-1", 50);
        Work(tasksBefore, interval: 600);
        _failing.Add("broken-1");

        Work(100, interval: 600).Count(agent => agent == "broken-1").ShouldBeLessThanOrEqualTo(20);
    }

    private void Add(string agent, int milliseconds)
    {
        _milliseconds[agent] = milliseconds;
        Register(agent, "node-a");
        Check();
    }

    /// <summary>Submits tasks at an interval, and lets all of them end. Returns their agents.</summary>
    private List<string> Work(int count, int interval, string strategy = "fastest")
    {
        var chosen = new List<string>();
        var running = new PriorityQueue<AttemptId, long>();
        for (var time = 0; chosen.Count < count || running.Count > 0; time += Step)
        {
            while (running.TryPeek(out _, out var end) && end <= Now) End(running.Dequeue());
            while (chosen.Count < count && chosen.Count * interval <= time)
            {
                var id = $"{++_tasks}";
                Submit(id, configure: task => (task.Strategy, task.MaxRetries) = (strategy, 0));
                var attempt = Queue.FindOpen(id)!.Attempt!;
                chosen.Add(attempt.AgentId);
                running.Enqueue(new AttemptId { TaskId = id, Token = attempt.Token }, Now + _milliseconds[attempt.AgentId]);
            }

            Clock.Advance(TimeSpan.FromMilliseconds(Step));
            if (Now % 500 >= Step) continue;

            Queue.Renew(new RenewLeases { Node = "node-a", Attempts = { running.UnorderedItems.Select(one => one.Element) } });
            Check();
        }

        return chosen;
    }

    private void End(AttemptId attempt)
    {
        if (_failing.Contains(AgentOf(attempt))) Fail(attempt);
        else Complete(attempt);
    }
}
