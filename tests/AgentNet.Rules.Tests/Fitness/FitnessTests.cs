using AgentNet.Fitness;
using AgentNet.Messages;
using AgentNet.Resources;

namespace AgentNet.Rules.Tests.Fitness;

/// <summary>Three nodes judge themselves once a second, and see each other's reports.</summary>
public sealed class FitnessTests
{
    private readonly List<NodeCondition> _nodes = [.. ((string[])["a", "b", "c"]).Select(id => new NodeCondition(id, id, IsAvailable: true, new()))];
    private readonly Dictionary<string, FitnessJudge> _judges = [];
    private readonly HashSet<string> _everResting = [];
    private readonly HashSet<string> _draining = [];
    private bool _mayStepAside = true;

    private ClusterFitness View => new([.. _nodes]);

    [Theory]
    [InlineData(nameof(Symptom.NoStore))]
    [InlineData(nameof(Symptom.SlowStore))]
    [InlineData(nameof(Symptom.LowMemory))]
    public void A_sick_node_gives_up_its_work_and_returns_when_it_has_stayed_well(string name)
    {
        var symptom = Enum.Parse<Symptom>(name);
        Pass(4, symptom);
        View.Resting.ShouldBeEmpty();

        Pass(60, symptom);
        View.Resting.ShouldBe(["a"]);
        View.FindDeputy("a").ShouldBe("b");
        View.FindLaggard("b").ShouldBeNull();

        Pass(29);
        View.Resting.ShouldBe(["a"]);
        Pass(1);
        View.FindDeputy("a").ShouldBe("a");
        _nodes.ShouldAllBe(node => node.Report.IsQuiet);
    }

    [Fact]
    public void A_node_that_relapses_rests_twice_as_long()
    {
        Pass(5, Symptom.SlowStore);
        Pass(30);
        Pass(5, Symptom.SlowStore);

        Pass(59);
        View.Resting.ShouldBe(["a"]);
        Pass(1);
        View.Resting.ShouldBeEmpty();
    }

    [Fact]
    public void Only_the_oldest_healthy_node_removes_one_that_stays_late()
    {
        Pass(8, Symptom.Paused);
        View.FindLaggard("b").ShouldBeNull();

        Pass(1, Symptom.Paused);
        _nodes.Select(node => View.FindLaggard(node.Id)?.Id).ShouldBe([null, "a", null]);

        Pass(1);
        View.FindLaggard("b").ShouldBeNull();
    }

    [Fact]
    public void One_long_pause_is_no_sickness()
    {
        Judge(0, new Checkup(TimeSpan.FromSeconds(20), Symptom.Paused, IsLate: true));
        Pass(5);

        _everResting.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(nameof(Symptom.NoStore))]
    [InlineData(nameof(Symptom.BlockedThreads))]
    public void A_shared_fault_moves_nothing_although_it_begins_and_ends_at_different_times(string name)
    {
        var symptom = Enum.Parse<Symptom>(name);
        Pass(2, symptom);
        Pass(120, symptom, symptom, symptom);
        Pass(5, symptom);
        Pass(60);

        _everResting.ShouldBeEmpty();
    }

    [Fact]
    public void The_last_node_to_reconnect_after_an_outage_gets_time_for_it()
    {
        Pass(30, Symptom.NoStore, Symptom.NoStore, Symptom.NoStore);
        Pass(1, Symptom.SlowStore, Symptom.SlowStore, Symptom.SlowStore);
        Pass(3, Symptom.NoStore);
        _everResting.ShouldBeEmpty();

        Pass(10, Symptom.NoStore);
        View.Resting.ShouldBe(["a"]);
    }

    [Fact]
    public void A_node_returns_and_stays_if_its_load_has_made_the_next_one_sick()
    {
        Pass(5, Symptom.BlockedThreads);
        View.Resting.ShouldBe(["a"]);

        Pass(7, Symptom.None, Symptom.BlockedThreads);
        _everResting.Clear();
        Pass(50, Symptom.BlockedThreads);

        _everResting.ShouldBeEmpty();
    }

    [Fact]
    public void One_node_with_the_store_takes_over_from_all_others()
    {
        Pass(5, Symptom.NoStore, Symptom.NoStore);

        View.Resting.ShouldBe(["a", "b"]);
        View.FindDeputy("a").ShouldBe("c");
    }

    [Theory]
    [InlineData(nameof(Symptom.NoStore), "b")]
    [InlineData(nameof(Symptom.SlowStore), "a")]
    public void The_last_healthy_node_drains_and_keeps_only_the_work_of_one_without_the_store(string name, string coordinator)
    {
        var symptom = Enum.Parse<Symptom>(name);
        Pass(5, symptom);
        _draining.Add("b");
        Pass(2, symptom);
        View.FindDeputy("a").ShouldBe("c");

        _draining.Add("c");
        Pass(2, symptom);
        View.FindDeputy("a").ShouldBe(coordinator);
        View.Resting.Contains("a").ShouldBe(coordinator != "a");
    }

    [Fact]
    public void A_node_keeps_the_work_that_no_other_can_do_but_gives_up_the_coordinator()
    {
        var usual = _nodes[0];
        var gpu = ResourceAmount.ReadAll(["gpu=1"]);
        foreach (var only in (NodeCondition[])[usual with { Service = "shop" }, usual with { Region = "eu" }, usual with { Resources = gpu }])
        {
            _nodes[0] = only;
            Pass(5, Symptom.SlowStore);

            View.Resting.ShouldBeEmpty();
            View.FindDeputy("a").ShouldBe("b");
        }
    }

    [Fact]
    public void Nodes_that_are_unreachable_or_of_an_earlier_release_are_no_help()
    {
        for (var index = 1; index < _nodes.Count; index++) _nodes[index] = _nodes[index] with { IsAvailable = false };
        Pass(60, Symptom.NoStore);

        _nodes[0].Report.IsUnfit.ShouldBeFalse();
    }

    [Fact]
    public void With_earlier_defaults_a_node_only_reports_that_it_is_sick()
    {
        _mayStepAside = false;
        Pass(60, Symptom.Paused);

        _nodes[0].Report.IsSick.ShouldBeTrue();
        _everResting.ShouldBeEmpty();
        View.FindLaggard("b").ShouldBeNull();
    }

    [Fact]
    public void A_node_knows_that_it_is_late_although_it_seems_to_lack_the_store()
    {
        Pass(5, Symptom.NoStore);
        _judges["a"].IsLate.ShouldBeFalse();

        Judge(0, new Checkup(TimeSpan.FromSeconds(2), Symptom.NoStore, IsLate: true));
        _judges["a"].IsLate.ShouldBeTrue();

        Pass(1);
        _judges["a"].IsLate.ShouldBeFalse();
    }

    private void Pass(int seconds, params Symptom[] symptoms)
    {
        foreach (var index in Enumerable.Range(0, seconds * _nodes.Count).Select(turn => turn % _nodes.Count))
        {
            var symptom = symptoms.ElementAtOrDefault(index);
            Judge(index, new Checkup(TimeSpan.FromSeconds(1), symptom, IsLate: symptom is Symptom.Paused or Symptom.BlockedThreads));
        }
    }

    private void Judge(int index, Checkup checkup)
    {
        var id = _nodes[index].Id;
        _judges.TryAdd(id, new FitnessJudge(id, _mayStepAside));
        _nodes[index] = _nodes[index] with { Report = _judges[id].Judge(checkup, View) };
        _nodes[index].Report.IsDraining = _draining.Contains(id);
        _everResting.UnionWith(View.Resting);
    }
}
