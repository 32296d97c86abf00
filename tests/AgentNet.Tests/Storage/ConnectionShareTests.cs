using AgentNet.Storage.Postgres;

namespace AgentNet.Tests.Storage;

public sealed class ConnectionShareTests
{
    [Theory]
    [InlineData(97, 1, 20)]
    [InlineData(97, 3, 20)]
    [InlineData(97, 5, 13)]
    [InlineData(97, 16, 4)]
    [InlineData(597, 100, 4)]
    public void The_nodes_and_one_more_fit_into_the_limit(int limit, int nodes, int poolSize)
    {
        var share = new ConnectionShare(limit, nodes);

        (share.PoolSize, share.NeededLimit).ShouldBe((poolSize, null));
        ((nodes + 1) * (poolSize + 1)).ShouldBeLessThan(limit);
    }

    [Theory]
    [InlineData(20, 3, null)]
    [InlineData(20, 5, 140)]
    [InlineData(2, 20, null)]
    [InlineData(5000, 1, 11_114)]
    public void A_stated_size_counts_for_each_node(int size, int nodes, int? needed) =>
        new ConnectionShare(97, nodes) { StatedSize = size }.NeededLimit.ShouldBe(needed);

    [Theory]
    [InlineData(17)]
    [InlineData(100)]
    public void Too_many_nodes_name_the_smallest_limit_that_they_fit_into(int nodes)
    {
        var needed = new ConnectionShare(97, nodes).NeededLimit.ShouldNotBeNull();

        new ConnectionShare(needed, nodes).NeededLimit.ShouldBeNull();
        new ConnectionShare(needed - 1, nodes).NeededLimit.ShouldBe(needed);
    }
}
