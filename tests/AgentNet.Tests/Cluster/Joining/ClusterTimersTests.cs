using AgentNet.Joining;
using Akka.Actor;
using Akka.Configuration.Hocon;

namespace AgentNet.Tests.Joining;

public sealed class ClusterTimersTests
{
    // Akka.NET ignores a setting with a wrong name.
    [Fact]
    public async Task Each_timer_of_a_large_cluster_changes_one_that_a_node_has()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, _ => { });
        var usual = network.Get<ActorSystem>().Settings.Config;

        var settings = Flatten("akka", ClusterTimers.For(nodes: 100).GetValue("akka")).ToList();

        settings.ShouldNotBeEmpty();
        foreach (var (path, value) in settings) usual.GetString(path).ShouldNotBeNull(path).Replace(" ", "").ShouldNotBe(value, path);
    }

    [Theory]
    [InlineData(31, 0.3, 6.2)]
    [InlineData(100, 0.3, 20)]
    [InlineData(200, 0.6, 30)]
    [InlineData(1000, 1, 30)]
    public void Gossip_and_the_patience_with_a_partition_follow_the_size(int nodes, double gossipSeconds, double stableSeconds)
    {
        var timers = ClusterTimers.For(nodes).GetConfig("akka.cluster");

        timers.GetTimeSpan("gossip-interval").TotalSeconds.ShouldBe(gossipSeconds);
        timers.GetTimeSpan("split-brain-resolver.stable-after").TotalSeconds.ShouldBe(stableSeconds);
    }

    private static IEnumerable<(string Path, string Value)> Flatten(string path, HoconValue value) =>
        value.IsObject() ? value.GetObject().Items.SelectMany(item => Flatten($"{path}.{item.Key}", item.Value)) : [(path, value.GetString())];
}
