using AgentNet.Caps;
using AgentNet.Messages;
using AgentNet.Pools;
using AgentNet.Rules.Tests.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Rules.Tests.Pools;

/// <summary>A pool of 2 to 7 agents, each of which does two tasks at a time.</summary>
public sealed class PoolSizeTests : TaskQueueTest
{
    private readonly PoolSizer _sizer;

    public PoolSizeTests()
    {
        _sizer = new PoolSizer(new InstanceRange(2, 7), Clock);
        Scale(2);
    }

    protected override Dictionary<string, TenantOptions> Tenants => new() { ["limited"] = new() { MaxRunning = 1 } };

    protected override Dictionary<string, CapOptions> Caps => new() { ["one"] = new() { For = "tenant", Only = ["capped"], Running = 1, AtLimit = "wait" } };

    [Theory]
    [InlineData(2, 4, 2)]
    [InlineData(2, 6, 3)]
    [InlineData(2, 100, 4)]
    [InlineData(4, 100, 7)]
    public void A_pool_grows_by_what_waits_up_to_twice_its_size_and_its_maximum(int size, int tasks, int expected)
    {
        Scale(size);
        for (var id = 0; id < tasks; id++) Submit($"{id}");

        Decide().ShouldBe(expected);
    }

    [Fact]
    public void Tasks_that_wait_for_something_else_do_not_grow_a_full_pool()
    {
        Submit("retried");
        Fail(TakeAttempt());
        foreach (var id in (string[])["limited~1", "limited~2", "capped~1", "capped~2", "1", "2"]) Submit(id);
        Submit("dependent", configure: task => task.Dependencies.Add("1"));
        Submit("gpu", configure: task => task.Needs.Add("gpu=1"));
        Submit("tagged", configure: task => task.Tags.Add("fast"));
        Submit("named", configure: task => task.Agent = "greeter-1");
        Submit("other", "translate");
        Decide().ShouldBe(2);

        Submit("3");
        Decide().ShouldBe(3);
    }

    [Fact]
    public void A_pool_waits_for_its_new_agents_before_it_grows_again()
    {
        for (var id = 0; id < 100; id++) Submit($"{id}");
        Register("greeter-1", "node-a", maxConcurrency: 2, configure: agent => agent.PoolSize = 4);

        Decide().ShouldBe(4);
    }

    [Fact]
    public void A_pool_shrinks_after_30_seconds_and_keeps_an_agent_that_works()
    {
        Scale(4);
        Submit("long", configure: task => task.Agent = "greeter-3");
        Decide().ShouldBe(4);
        Pass(29);
        Decide().ShouldBe(4);
        Pass(2);
        Decide().ShouldBe(3);

        Scale(3);
        Decide().ShouldBe(3);
        Complete(TakeAttempt());
        Decide().ShouldBe(2);

        Scale(2);
        Decide().ShouldBe(2);
    }

    [Fact]
    public void A_task_brings_its_agent_back_if_the_range_has_it()
    {
        Submit("1", configure: task => task.Agent = "greeter-5");
        Submit("2", configure: task => task.Agent = "greeter-8");

        Decide().ShouldBe(5);
    }

    private int Decide() => _sizer.Decide(Queue.Pools.Measure("greeter"));

    private void Scale(int size)
    {
        for (var number = 1; number <= size; number++) Register($"greeter-{number}", "node-a", maxConcurrency: 2, configure: agent => agent.PoolSize = size);
    }
}
