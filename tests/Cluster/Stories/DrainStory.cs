using System.Diagnostics;
using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Three nodes shrink to two, are updated, and are rolled back, while users get long answers. No stream may be cut, and no answer be requested twice.
/// As soon as a node stops, its work goes to the version that was deployed last.
/// </summary>
internal static class DrainStory
{
    // A load balancer needs a moment to stop sending requests, as the manifests' preStop allows.
    private static readonly TimeSpan PreStop = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(Stage stage)
    {
        using var ward = await stage.OpenWardAsync(nodes: 3);
        var traffic = new ChatTraffic(ward, TimeSpan.FromSeconds(stage.IsLarge ? 33 : 10));
        await Task.Delay(TimeSpan.FromSeconds(5));
        await StopOldestAsync(stage, ward, () => Task.CompletedTask);

        var slowest = TimeSpan.Zero;
        foreach (var version in (string[])["2.0.0", "1.0.0"])
        {
            await ward.AddAsync(1, version);
            await StopOldestAsync(stage, ward, () => Task.CompletedTask);
            await ward.AddAsync(1, version);
            await StopOldestAsync(stage, ward, async () =>
            {
                var clock = Stopwatch.StartNew();
                var versions = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => AskVersionAsync(ward.Serving[0])));
                stage.Expect(versions.All(one => one == version), $"while the last node before {version} stopped, tasks ran on {string.Join(", ", versions)}");
                if (clock.Elapsed > slowest) slowest = clock.Elapsed;
            });
        }

        var chats = await traffic.StopAsync();
        stage.Expect(chats.TrueForAll(chat => chat.IsWhole), $"{chats.Count(chat => !chat.IsWhole)} answers are not whole");
        stage.Expect(chats.TrueForAll(chat => chat.Breaks == 0), $"{chats.Count(chat => chat.Breaks > 0)} streams were cut");
        var repeated = chats.Count(chat => Clinic.CountRequests(ward.RunsFolder, chat.Id) != 1);
        stage.Expect(repeated == 0, $"{repeated} answers were requested twice");
        stage.Tell($"{chats.Count} answers during 5 stops");
        stage.Time("slowest first word", chats.Max(chat => chat.Waited), promisedSeconds: 4);
        stage.Time("slowest task beside a stopping node", slowest, promisedSeconds: 4);
    }

    private static async Task StopOldestAsync(Stage stage, Ward ward, Func<Task> meanwhile)
    {
        var coordinator = await ward.FindCoordinatorAsync();
        ward.Serving = [.. ward.Serving.Except([coordinator])];
        await Task.Delay(PreStop);
        coordinator.Stop();
        await TestCluster.UntilAsync(
            $"{coordinator.Name} gets no work",
            TimeSpan.FromSeconds(60),
            () => TestCluster.GetMembersAsync(ward.Serving[0]),
            members => members.Find(member => Ward.Names(member.Name, coordinator)) is null or { Agents: 0 });
        await meanwhile();
        await stage.ExpectEndAsync(coordinator, exitCode: 0);
        await Instances.UntilOneNetworkAsync(ward.Serving);
    }

    private static async Task<string?> AskVersionAsync(NodeProcess node)
    {
        using var answer = await node.Http.PostAsJsonAsync("/v1/tasks?wait=60", new { capability = "version", input = 0 });
        return (await answer.Content.ReadFromJsonAsync<SeenTask>())!.Result?.GetString();
    }
}
