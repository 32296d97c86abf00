using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace AgentNet.Tests.Joining;

public sealed class LargeNetworkTests
{
    // Akka.NET ignores a setting with a wrong name, and only the benchmark with a hundred nodes uses this file.
    [Fact]
    public async Task Each_setting_for_large_networks_changes_one_that_a_node_has()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, _ => { });
        var usual = network.Get<ActorSystem>().Settings.Config;

        var settings = Flatten("akka", ReadFile().GetValue("akka")).ToList();

        settings.ShouldNotBeEmpty();
        foreach (var (path, value) in settings) usual.GetString(path).ShouldNotBeNull(path).Replace(" ", "").ShouldNotBe(value, path);
    }

    private static Config ReadFile() => ConfigurationFactory.ParseString(File.ReadAllText(RepositoryRoot.Find("hocon/large-network.conf")));

    private static IEnumerable<(string Path, string Value)> Flatten(string path, HoconValue value) =>
        value.IsObject() ? value.GetObject().Items.SelectMany(item => Flatten($"{path}.{item.Key}", item.Value)) : [(path, value.GetString())];
}
