using ClusterTests.Clients;

namespace ClusterTests.Stories;

/// <summary>Kills two of five replicas at the same moment, and later cuts off two. Both times, the remaining three must continue.</summary>
internal static class FiveReplicasStory
{
    public static async Task RunAsync(Stage stage)
    {
        var (cluster, traffic) = (stage.Cluster, stage.StartTraffic());
        var register = new Register(cluster, stage.NextId(), clients: 4);
        var (first, second) = (await cluster.FindCoordinatorAsync(), await stage.FindOtherAsync());
        first.Kill();
        second.Kill();
        var killedAt = DateTime.UtcNow;
        await stage.Client.RunAsync(TestTask.Echo(stage.NextId(), "without two nodes"));
        stage.Time($"{first.Name} and {second.Name} killed, accepted again after", await stage.AcceptedAgainAfterAsync(killedAt), promisedSeconds: 15);
        await cluster.StartAsync();

        (first, second) = (await cluster.FindCoordinatorAsync(), await stage.FindOtherAsync());
        cluster.Network.CutOff(first.Host, second.Host);
        var cutOffAt = DateTime.UtcNow;
        await Task.WhenAll(stage.ExpectGivenUpAsync(first), stage.ExpectGivenUpAsync(second));
        await stage.Client.RunAsync(TestTask.Echo(stage.NextId(), "without a minority"));
        stage.Time($"{first.Name} and {second.Name} cut off, accepted again after", await stage.AcceptedAgainAfterAsync(cutOffAt), promisedSeconds: 15);
        cluster.Network.Heal();
        await cluster.StartAsync();

        await traffic.StopAsync();
        await register.StopAsync(stage);
    }
}
