using AgentNet.Durable;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Tests;

/// <summary>Nodes in this process that form a cluster.</summary>
internal sealed class LocalCluster(Action<AgentNetBuilder> addAgents) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();

    public List<IHost> Nodes { get; } = [];

    public T Get<T>(int node = 0)
        where T : notnull => Nodes[node].Services.GetRequiredService<T>();

    /// <summary>Does not wait for its agents.</summary>
    public async Task StartNodeAsync(string store = "", params (string Key, string Value)[] settings)
    {
        // New nodes get their agents soon.
        List<(string, string)> all = [("AgentNet:Name", $"n{Nodes.Count + 1}"), ("akka:cluster:sharding:rebalance-interval", "1s"), .. settings];
        if (Nodes.Count > 0)
        {
            var seed = Cluster.Get(Get<ActorSystem>()).SelfAddress;
            all.Add(("AgentNet:Seeds:0", $"{seed.Host}:{seed.Port}"));
        }

        var builder = TestHost.CreateBuilder(_folder[store], [.. all]);
        builder.UseProfile();
        builder.AddAgentNet(addAgents);
        Nodes.Add(builder.Build());
        await Nodes[^1].StartNodeAsync();
    }

    /// <summary>Returns when each node has agents.</summary>
    public static async Task<LocalCluster> StartAsync(int nodes, Action<AgentNetBuilder> addAgents)
    {
        var network = new LocalCluster(addAgents);
        for (var node = 0; node < nodes; node++)
        {
            await network.StartNodeAsync();
            await network.Nodes[node].UntilReadyAsync();
        }

        return network;
    }

    /// <summary>All nodes stop, and one starts with what they have stored.</summary>
    public async Task RestartAsync(params (string Key, string Value)[] settings)
    {
        await StopAsync();
        await StartNodeAsync("", settings);
    }

    /// <summary>A node wakes all held tasks a moment after its start, which may be in the middle of a test. This keeps the first node from doing so.</summary>
    public Task StopReleaserAsync() => Get<IEnumerable<IHostedService>>().OfType<HeldTaskReleaser>().Single().StopAsync(default);

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }

    private async Task StopAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StopAsync()));
        foreach (var node in Nodes) node.Dispose();
        Nodes.Clear();
    }
}
