using AgentNet.Joining;

namespace AgentNet.Tests.Joining;

public sealed class UnreachableNodesTests
{
    private readonly UnreachableNodes _nodes = new(stableAfter: TimeSpan.FromSeconds(5), headStart: TimeSpan.FromSeconds(2));

    [Fact]
    public void A_silent_node_is_lost_when_nothing_else_has_changed_for_a_while()
    {
        FindLost(0, Alive("a"), Alive("b"), Silent("c")).ShouldBeEmpty();
        FindLost(4, Alive("a"), Alive("b"), Silent("c")).ShouldBeEmpty();
        FindLost(5, Alive("a"), Alive("b"), Silent("c")).ShouldBe(["c"]);
    }

    [Fact]
    public void No_node_is_lost_before_the_first_one_joins() => FindLost(0).ShouldBeEmpty();

    [Fact]
    public void A_node_that_answers_again_is_not_lost()
    {
        FindLost(0, Alive("a"), Alive("b"), Silent("c"));
        FindLost(4, Alive("a"), Alive("b"), Alive("c")).ShouldBeEmpty();
        FindLost(10, Alive("a"), Alive("b"), Silent("c")).ShouldBeEmpty();
    }

    [Fact]
    public void Nodes_that_die_one_after_the_other_are_lost_together()
    {
        FindLost(0, Alive("a"), Alive("b"), Silent("c"), Alive("d"), Alive("e"));
        FindLost(4, Alive("a"), Silent("b"), Silent("c"), Alive("d"), Alive("e"));
        FindLost(8, Alive("a"), Silent("b"), Silent("c"), Alive("d"), Alive("e")).ShouldBeEmpty();
        FindLost(9, Alive("a"), Silent("b"), Silent("c"), Alive("d"), Alive("e")).ShouldBe(["b", "c"]);
    }

    [Fact]
    public void The_smaller_side_of_a_partition_waits_longer()
    {
        FindLost(0, Silent("a"), Silent("b"), Alive("c"));
        FindLost(6, Silent("a"), Silent("b"), Alive("c")).ShouldBeEmpty();
        FindLost(7, Silent("a"), Silent("b"), Alive("c")).ShouldBe(["a", "b"]);
    }

    [Fact]
    public void A_late_node_that_misses_the_others_waits_until_they_have_decided()
    {
        FindLostWhileLate(0, Silent("a"), Separated("b"), Alive("c"));
        FindLostWhileLate(24, Silent("a"), Separated("b"), Alive("c")).ShouldBeEmpty();
        FindLostWhileLate(25, Silent("a"), Separated("b"), Alive("c")).ShouldBe(["a"]);
    }

    [Fact]
    public void Of_two_nodes_the_late_one_waits_longer_although_it_is_the_oldest()
    {
        FindLostWhileLate(0, Alive("a"), Silent("b"));
        FindLostWhileLate(24, Alive("a"), Silent("b")).ShouldBeEmpty();
        FindLostWhileLate(25, Alive("a"), Silent("b")).ShouldBe(["b"]);
    }

    [Fact]
    public void A_late_node_that_reaches_most_others_waits_as_usual()
    {
        FindLostWhileLate(0, Alive("a"), Alive("b"), Silent("c"));
        FindLostWhileLate(5, Alive("a"), Alive("b"), Silent("c")).ShouldBe(["c"]);
    }

    [Fact]
    public void Of_two_equal_sides_the_one_without_the_oldest_node_waits_longer()
    {
        FindLost(0, Silent("a"), Alive("b"));
        FindLost(5, Silent("a"), Alive("b")).ShouldBeEmpty();
        FindLost(7, Silent("a"), Alive("b")).ShouldBe(["a"]);
    }

    [Fact]
    public void Of_two_living_nodes_that_cannot_reach_each_other_the_younger_one_is_lost()
    {
        FindLost(0, Alive("a"), Separated("b"), Separated("c"));
        FindLost(17, Alive("a"), Separated("b"), Separated("c")).ShouldBe(["c"]);
    }

    [Fact]
    public void A_living_node_that_an_overloaded_one_cannot_reach_has_more_time_than_a_silent_one()
    {
        FindLost(0, Separated("a"), Alive("b"), Alive("c"));
        FindLost(16, Separated("a"), Alive("b"), Alive("c")).ShouldBeEmpty();
        FindLost(17, Separated("a"), Alive("b"), Alive("c")).ShouldBe(["a"]);
    }

    [Fact]
    public void Living_nodes_are_not_lost_before_the_silent_ones_are_removed()
    {
        FindLost(0, Separated("a"), Separated("b"), Silent("c"), Alive("d"));
        FindLost(5, Separated("a"), Separated("b"), Silent("c"), Alive("d")).ShouldBe(["c"]);
        FindLost(6, Separated("a"), Separated("b"), Alive("d")).ShouldBeEmpty();
        FindLost(23, Separated("a"), Separated("b"), Alive("d")).ShouldBe(["b"]);
    }

    [Fact]
    public void Nodes_are_unstable_while_changes_leave_no_time_for_a_decision()
    {
        for (var second = 0; second <= 12; second += 4) FindLost(second, Alive("a"), Alive("b"), second % 8 == 0 ? Silent("c") : Separated("c"));
        _nodes.UnstableFor.ShouldBe(TimeSpan.FromSeconds(12));

        FindLost(17, Alive("a"), Alive("b"), Separated("c"));
        _nodes.UnstableFor.ShouldBe(TimeSpan.Zero);
    }

    private IReadOnlyList<string> FindLost(int second, params SeenNode[] oldestFirst) =>
        _nodes.FindLost(oldestFirst, TimeSpan.FromSeconds(second), isLate: false);

    private IReadOnlyList<string> FindLostWhileLate(int second, params SeenNode[] oldestFirst) =>
        _nodes.FindLost(oldestFirst, TimeSpan.FromSeconds(second), isLate: true);

    private static SeenNode Alive(string id) => new(id, IsReachable: true, HasGossip: true);

    private static SeenNode Silent(string id) => new(id, IsReachable: false, HasGossip: false);

    private static SeenNode Separated(string id) => new(id, IsReachable: false, HasGossip: true);
}
