using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>Clients read and replace a key while nodes are killed, frozen and cut off, each for a random time. They must never see an older version than before.</summary>
internal static class HistoryStory
{
    private const int MaxSeconds = 15;

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        var register = new Register(cluster, stage.NextId(), clients: 8);
        (string Name, Action<NodeProcess> Begin, Action<NodeProcess> End)[] faults =
        [
            ("killed", node => node.Kill(), _ => { }),
            ("frozen", node => node.Freeze(), node => node.Thaw()),
            ("cut off", node => cluster.Network.CutOff(node.Host), _ => cluster.Network.Heal()),
        ];
        foreach (var (name, begin, end) in Enumerable.Repeat(faults, stage.IsLarge ? 5 : 1).SelectMany(round => round))
        {
            var (node, time) = (cluster.Nodes[stage.Random.Next(cluster.Nodes.Count)], TimeSpan.FromSeconds(stage.Random.NextDouble() * MaxSeconds));
            begin(node);
            await Task.Delay(time);
            end(node);
            await cluster.StartAsync();
            stage.Tell($"{node.Name} {name} for {time.TotalSeconds:0.0} s");
        }

        await register.StopAsync(stage);
    }
}
