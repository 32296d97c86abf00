using AgentNet.HostedWorkers;
using AgentNet.Messages;
using AgentNet.Workers;

namespace AgentNet.Tests.HostedWorkers;

public sealed class InstancePlacementTests
{
    private readonly InstancePlacement _placement = new();
    private readonly Dictionary<string, HostReport> _nodes = new[] { "n1", "n2", "n3" }.ToDictionary(
        name => name, name => new HostReport { Node = name, NodeName = name, Workers = { new HostedWorker { Name = "countdown", MinInstances = 3, MaxInstances = 5 } } });
    private long _waiting;

    [Fact]
    public void Instances_spread_over_the_nodes_and_replace_those_of_a_dead_node()
    {
        Run();
        CountInstances().ShouldBe([1, 1, 1]);

        _nodes.Remove("n2");
        _placement.Keep(_nodes.Keys.ToHashSet());
        Run();

        CountInstances().ShouldBe([2, 1]);
    }

    [Fact]
    public void Instances_spread_again_when_a_node_returns()
    {
        var returning = _nodes["n3"];
        _nodes.Remove("n3");
        Run();
        CountInstances().ShouldBe([2, 1]);
        foreach (var instance in Instances) (instance.MaxTasks, instance.Tasks) = (4, 1);

        // One that works on some of its tasks could do more.
        _nodes["n3"] = returning;
        Run();
        CountInstances().ShouldBe([2, 1, 0]);

        var free = _nodes["n1"].Workers[0].Instances[1];
        free.Tasks = 0;
        Run();
        Instances.ShouldNotContain(free);
        Run();

        _nodes["n3"].Workers[0].Instances.Count.ShouldBe(1);
        Instances.Count().ShouldBe(3);
    }

    [Fact]
    public void Workers_grow_while_all_are_busy_and_tasks_wait()
    {
        Run();
        _waiting = 1000;
        Run();
        CountInstances().Sum().ShouldBe(3);

        foreach (var instance in Instances) instance.Tasks = 1;
        Run();
        foreach (var instance in Instances) instance.Tasks = 1;
        Run();

        CountInstances().Sum().ShouldBe(5);
    }

    [Fact]
    public void Idle_instances_stop_until_the_smallest_number_is_left()
    {
        Workers_grow_while_all_are_busy_and_tasks_wait();
        _waiting = 0;
        var busy = Instances.First();
        foreach (var instance in Instances.Where(instance => instance != busy)) (instance.Tasks, instance.Idle) = (0, 31_000);

        for (var round = 0; round < 10; round++) Run();

        CountInstances().Sum().ShouldBe(3);
        Instances.ShouldContain(busy);
    }

    [Fact]
    public void An_instance_that_finishes_its_tasks_still_counts()
    {
        foreach (var node in _nodes.Values) node.Workers[0].MaxInstances = 3;
        Run();

        Instances.First().State = InstanceState.Stopping;
        Run();

        Instances.Count().ShouldBe(3);
    }

    [Fact]
    public void A_program_that_keeps_failing_on_one_node_is_tried_on_others()
    {
        Run();
        _nodes["n1"].Workers[0].Failures = 3;
        _nodes["n1"].Workers[0].Instances[0].State = InstanceState.Failed;

        Run();
        Run();

        CountInstances().ShouldBe([0, 2, 1]);
    }

    [Fact]
    public void A_lost_order_is_repeated_and_counts_once()
    {
        foreach (var node in _nodes.Values) _placement.See(node.Clone());
        var first = _placement.Decide(_ => 0).Values.Select(order => order.Clone()).ToList();

        foreach (var node in _nodes.Values) _placement.See(node.Clone());

        _placement.Decide(_ => 0).Values.ShouldBe(first);
    }

    private IEnumerable<HostedInstance> Instances => _nodes.Values.SelectMany(node => node.Workers[0].Instances);

    private IEnumerable<int> CountInstances() => _nodes.Values.Select(node => node.Workers[0].Instances.Count);

    /// <summary>The nodes report, and carry out the orders that follow.</summary>
    private void Run()
    {
        foreach (var node in _nodes.Values) _placement.See(node.Clone());
        foreach (var (name, order) in _placement.Decide(_ => _waiting))
        {
            var (node, instances) = (_nodes[name], _nodes[name].Workers[0].Instances);
            node.LastOrder = order.Number;
            foreach (var number in order.Stop) instances.Remove(instances.Single(instance => instance.Number == number));
            foreach (var _ in order.Start) instances.Add(new HostedInstance { Number = (order.Number * 100) + instances.Count, State = InstanceState.Running, MaxTasks = 1 });
        }
    }
}
