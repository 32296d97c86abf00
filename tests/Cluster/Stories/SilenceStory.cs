using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// The coordinator's process lives on, but does not answer. If it stays frozen or cut off, another node must take over. After a short
/// freeze, or a firewall that closes its connections for a moment, it must still be a member.
/// </summary>
internal static class SilenceStory
{
    private static readonly TimeSpan SubmitInterval = TimeSpan.FromMilliseconds(200);

    public static async Task RunAsync(Stage stage)
    {
        var (cluster, traffic) = (stage.Cluster, stage.StartTraffic());
        await TakeOverAsync(stage, "frozen", node => node.Freeze(), node => node.Thaw());
        await TakeOverAsync(stage, "cut off", node => cluster.Network.CutOff(node.Host), _ => cluster.Network.Heal());
        await StayAsync(stage, "refused", TimeSpan.FromSeconds(2), node => cluster.Network.Refuse(node.Host), _ => cluster.Network.Heal());
        await StayAsync(stage, "frozen", TimeSpan.FromSeconds(4), node => node.Freeze(), node => node.Thaw());
        await traffic.StopAsync();
    }

    /// <summary>With the timers of a hundred nodes, only a roll call removes a node in time. It must not remove one that some node reaches.</summary>
    public static async Task RunInLargeClusterAsync(Stage stage)
    {
        var cluster = stage.Cluster;
        await RestartAsync(["--AgentNet:ClusterSize", "100"]);
        var traffic = stage.StartTraffic();
        await TakeOverAsync(stage, "frozen", node => node.Freeze(), node => node.Thaw(), promisedSeconds: 10);
        await TakeOverAsync(stage, "cut off", node => cluster.Network.CutOff(node.Host), _ => cluster.Network.Heal(), promisedSeconds: 10);
        stage.Expect(cluster.Nodes.Any(node => CountRolls(node) > 0), "no roll was called");
        await StayAsync(stage, "frozen", TimeSpan.FromSeconds(4), node => node.Freeze(), node => node.Thaw());
        var other = await stage.FindOtherAsync();
        await StayAsync(stage, "separated", TimeSpan.FromSeconds(12), node => cluster.Network.Separate(node.Host, other.Host), _ => cluster.Network.Heal());
        await traffic.StopAsync();

        // During a rolling update that adds the setting, the node without it misses the victim first.
        var (first, second, victim) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        cluster.KillAll([.. first.Program]);
        second.Program = [];
        await cluster.StartAsync();
        var before = CountRolls(first);
        victim.Freeze();
        await TestCluster.UntilAsync("a roll is called in a mixed cluster", TimeSpan.FromSeconds(15), () => Task.FromResult(CountRolls(first) > before));
        await RestartAsync([]);

        static int CountRolls(NodeProcess node) => File.ReadLines(node.Log).Count(line => line.Contains("does not answer most", StringComparison.Ordinal));

        Task RestartAsync(string[] settings)
        {
            cluster.KillAll(settings);
            return cluster.StartAsync();
        }
    }

    private static async Task StayAsync(Stage stage, string fault, TimeSpan duration, Action<NodeProcess> begin, Action<NodeProcess> end)
    {
        var victim = await stage.Cluster.FindCoordinatorAsync();
        begin(victim);
        await Task.Delay(duration);
        end(victim);

        // A removed node has ended by then.
        await Task.Delay(TimeSpan.FromSeconds(6));
        stage.Expect(stage.Cluster.Nodes.All(node => node.IsRunning), $"a node was removed after {victim.Name} was {fault} for {duration.TotalSeconds} s");
        stage.Tell($"{fault} for {duration.TotalSeconds} s and still a member");
    }

    private static async Task TakeOverAsync(Stage stage, string fault, Action<NodeProcess> begin, Action<NodeProcess> end, double promisedSeconds = 8)
    {
        var (victim, witness) = (await stage.Cluster.FindCoordinatorAsync(), await stage.FindOtherAsync());
        begin(victim);
        await Task.Delay(SubmitInterval);
        var beganAt = DateTime.UtcNow - SubmitInterval;

        // The other clients may be waiting for the victim.
        List<Task> submissions = [];
        while (!submissions.Exists(submission => submission.IsCompleted))
        {
            submissions.Add(stage.Client.SubmitAsync(TestTask.Echo(stage.NextId(), "anyone"), witness));
            await Task.WhenAny([.. submissions, Task.Delay(SubmitInterval)]);
        }

        var acceptedAfter = DateTime.UtcNow - beganAt;
        stage.Time($"{fault}, and accepted again after", acceptedAfter, promisedSeconds);
        Figures.Print($"the coordinator's node is {fault}: a new task is accepted", acceptedAfter);
        await Task.WhenAll(submissions);
        end(victim);
        await stage.ExpectEndAsync(victim, exitCode: 75);
        await stage.Cluster.StartAsync();
    }
}
