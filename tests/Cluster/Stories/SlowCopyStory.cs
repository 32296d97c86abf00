using System.Security.Cryptography;
using System.Text.Json;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>A node loses its disk, and gets a large store over a slow link while clients use the others. First the receiver dies meanwhile, then the sender.</summary>
internal static class SlowCopyStory
{
    private const int Megabyte = 1_000_000;
    private const int StoreMegabytes = 500;

    /// <summary>Often enough that the log is shortened during the copy.</summary>
    private static readonly TimeSpan LargeWriteInterval = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan CopyLimit = TimeSpan.FromMinutes(15);

    public static async Task RunAsync(Stage stage)
    {
        for (var number = 0; number < StoreMegabytes; number++) await StoreMegabyteAsync(stage);
        var receiver = await stage.FindOtherAsync();
        var witness = stage.Cluster.Nodes.First(node => node != receiver);
        await CopySlowlyAsync(stage, receiver, witness);
        await CopyWithoutLeaderAsync(stage, receiver, witness);
    }

    private static async Task CopySlowlyAsync(Stage stage, NodeProcess receiver, NodeProcess witness)
    {
        await WipeAsync(stage, receiver, witness);
        var traffic = stage.StartTraffic();
        using var stop = new CancellationTokenSource();
        var writes = StoreMegabytesAsync(stage, stop.Token);
        var began = DateTime.UtcNow;
        stage.Cluster.Network.SlowDown(receiver.Host, 2 * Megabyte);
        receiver.Start();

        await UntilCopiedAsync(witness, StoreMegabytes / 2);
        var findings = await witness.Http.GetStringAsync("/v1/findings");
        stage.Expect(findings.Contains("replica-copying"), $"the findings do not show the copy: {findings}");
        receiver.Kill();
        receiver.Start();

        await UntilCaughtUpAsync(receiver, witness);
        stage.Cluster.Network.Heal();
        stage.Tell($"copied in {(DateTime.UtcNow - began).TotalSeconds:0} s");
        stage.Time("slowest submission", stage.Client.SlowestAcceptanceAfter(began), promisedSeconds: 2);

        await stop.CancelAsync();
        var megabytes = await writes;
        await traffic.StopAsync();
        stage.Tell($"meanwhile {traffic.Tasks} tasks and {megabytes} MB");
        await stage.Cluster.StartAsync();
    }

    private static async Task CopyWithoutLeaderAsync(Stage stage, NodeProcess receiver, NodeProcess witness)
    {
        await WipeAsync(stage, receiver, witness);
        var traffic = stage.StartTraffic();
        stage.Cluster.Network.SlowDown(receiver.Host, 20 * Megabyte);
        receiver.Start();

        await UntilCopiedAsync(witness, StoreMegabytes / 2);
        var address = (await GetStoreAsync(witness)).GetProperty("leader").GetString()!;
        var leader = stage.Cluster.Nodes.Single(node => address.StartsWith($"{node.Host}:", StringComparison.Ordinal));
        leader.Kill();
        stage.Cluster.Network.Heal();
        leader.Start();

        // No time is promised for a copy. Each pass hashes the whole store on both sides, so the processor decides.
        var took = await UntilCaughtUpAsync(receiver, witness);
        stage.Tell($"leader killed during a copy, caught up after {took.TotalSeconds:0} s");
        await stage.Cluster.StartAsync();
        await traffic.StopAsync();
    }

    private static async Task WipeAsync(Stage stage, NodeProcess node, NodeProcess witness)
    {
        node.Stop();
        await stage.ExpectEndAsync(node, exitCode: 0);
        stage.Cluster.Wipe(node);
        await TestCluster.UntilAsync($"{node.Name} has left", TimeSpan.FromMinutes(1), async () => (await TestCluster.GetMembersAsync(witness)).Count == 2);
        await stage.Client.RunAsync(TestTask.Echo(stage.NextId(), "two nodes"));
    }

    /// <summary>The node joins the network once its replica has caught up. What follows is no part of the copy.</summary>
    private static Task<TimeSpan> UntilCaughtUpAsync(NodeProcess receiver, NodeProcess witness) => TestCluster.UntilAsync(
        $"{receiver.Name} has caught up", CopyLimit, async () => (await TestCluster.GetMembersAsync(witness)).Any(member => member.Name == receiver.Name));

    private static Task UntilCopiedAsync(NodeProcess witness, int megabytes) => TestCluster.UntilAsync($"{megabytes} MB are copied", CopyLimit, async () =>
    {
        await Task.Delay(TimeSpan.FromSeconds(1));
        return (await GetStoreAsync(witness)).GetProperty("replicas").EnumerateArray().Any(replica =>
            replica.TryGetProperty("copiedBytes", out var bytes) && bytes.ValueKind == JsonValueKind.Number && bytes.GetInt64() > (long)megabytes * Megabyte);
    });

    private static async Task<JsonElement> GetStoreAsync(NodeProcess node) =>
        (await node.Http.GetFromJsonAsync<JsonElement>("/v1/cluster")).GetProperty("store");

    private static async Task<int> StoreMegabytesAsync(Stage stage, CancellationToken stop)
    {
        var megabytes = 0;
        for (; !stop.IsCancellationRequested; megabytes++)
            await Task.WhenAll(StoreMegabyteAsync(stage), Task.Delay(LargeWriteInterval, CancellationToken.None));
        return megabytes;
    }

    private static Task StoreMegabyteAsync(Stage stage)
    {
        var id = stage.NextId();
        return stage.Client.PostAsync($"/v1/signals/fill/{id}?id={id}", Convert.ToHexString(RandomNumberGenerator.GetBytes(Megabyte / 2)));
    }
}
