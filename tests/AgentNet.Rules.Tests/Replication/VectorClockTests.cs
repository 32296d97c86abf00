using AgentNet.Messages;
using AgentNet.Replication;
using CsCheck;

namespace AgentNet.Rules.Tests.Replication;

public sealed class VectorClockTests
{
    private static readonly Gen<List<NodeVersion>> Clocks = Gen.Int[0, 3].Array[4].Select(versions =>
        versions.Select((version, node) => new NodeVersion { Node = $"node-{node}", Version = version }).Where(one => one.Version > 0).ToList());

    [Fact]
    public void What_was_written_later_on_the_same_side_covers_what_was_there() => Clocks.FixedInGate().Sample(clock =>
    {
        var next = Increment(clock, "node-2").ToList();

        VectorClock.Covers(next, clock).ShouldBeTrue();
        VectorClock.Covers(clock, next).ShouldBeFalse();
    });

    [Fact]
    public void Neither_side_of_a_partition_covers_the_other() => Clocks.FixedInGate().Sample(clock =>
    {
        var (one, other) = (Increment(clock, "node-1").ToList(), Increment(clock, "node-2").ToList());

        VectorClock.Covers(one, other).ShouldBeFalse();
        VectorClock.Covers(other, one).ShouldBeFalse();
    });

    [Fact]
    public void Merged_clocks_cover_both_and_nothing_else() => Gen.Select(Clocks, Clocks, Clocks).FixedInGate().Sample((one, other, third) =>
    {
        var merged = VectorClock.Merge(one, other).ToList();

        VectorClock.Merge(other, one).ShouldBe(merged);
        VectorClock.Covers(third, merged).ShouldBe(VectorClock.Covers(third, one) && VectorClock.Covers(third, other));
    });

    private static IEnumerable<NodeVersion> Increment(List<NodeVersion> clock, string node) =>
        VectorClock.Merge(clock, [new NodeVersion { Node = node, Version = (clock.Find(version => version.Node == node)?.Version ?? 0) + 1 }]);
}
