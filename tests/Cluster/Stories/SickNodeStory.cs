using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// One of three nodes gets sick in each way, while users chat at the other two. They must get their first word as usual, and all of each answer. If
/// all nodes are sick, none may be removed or turn unready.
/// </summary>
internal static class SickNodeStory
{
    private const int PromisedSeconds = 4;
    private const int BlockingRequests = 800;

    private static readonly TimeSpan TimeToStepAside = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan JudgedTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongAnswer = TimeSpan.FromSeconds(8);

    // A node does not judge itself in its first seconds.
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(10);

    private static readonly Sickness NoStore = new("has no store", Outcome.StepsAside, CutStoreAsync);
    private static readonly Sickness Throttled = new("runs a tenth of the time", Outcome.IsRemoved, ThrottleAsync);

    private static readonly Sickness[] Sicknesses =
    [
        new("blocks 800 threads", Outcome.Works, BlockAsync),
        new("runs 600 synchronous tasks", Outcome.Works, RunBatchAsync),
        NoStore,
        Throttled,
        new("waits 1 s for each query", Outcome.StepsAside, DelayStoreAsync),
        new("is short of memory", Outcome.StepsAside, LeakAsync),
        new("blocks a pool that cannot grow", Outcome.IsRemoved, BlockForGoodAsync),
    ];

    private enum Outcome
    {
        Works,
        StepsAside,
        IsRemoved,
    }

    public static Task InfectCoordinatorAsync(Stage stage) => InfectEachWayAsync(stage, isCoordinator: true);

    public static Task InfectOtherAsync(Stage stage) => InfectEachWayAsync(stage, isCoordinator: false);

    public static async Task InfectAllAsync(Stage stage)
    {
        using var ward = await stage.OpenWardAsync(nodes: 3, toleratesLongPauses: false);
        var coordinator = await ward.FindCoordinatorAsync();
        await Task.Delay(WarmUpTime);
        foreach (var sickness in (Sickness[])[NoStore, Throttled])
        {
            using var cure = new CancellationTokenSource(TimeSpan.FromSeconds(stage.IsLarge ? 120 : 35));
            var faults = Task.WhenAll(ward.Serving.Select(node => sickness.RunAsync(ward, node, cure.Token)));
            var chatter = new Chatter(ward, words: 3);
            while (!faults.IsCompleted)
            {
                var ready = await Task.WhenAll(ward.Serving.Select(node => node.CheckReadyAsync()));
                stage.Expect(!ready.Contains(false), $"a node has turned unready while each {sickness.Name}");
                await Task.WhenAny(faults, Task.Delay(TimeSpan.FromSeconds(2)));
            }

            await chatter.Ended;
            await Instances.UntilOneNetworkAsync(ward.Serving);
            await TestCluster.UntilAsync("no node is sick", TimeSpan.FromSeconds(60), ward.DiagnoseAsync, findings => findings.Count == 0);
            stage.Expect(chatter.IsWhole && await ward.FindCoordinatorAsync() == coordinator, $"the cluster has not recovered after each node {sickness.Name}");
        }

        stage.Expect(!ward.Serving.Any(node => File.ReadAllText(node.Log).Contains("steps aside")), "a node has stepped aside");
    }

    private static async Task InfectEachWayAsync(Stage stage, bool isCoordinator)
    {
        using var ward = await stage.OpenWardAsync(nodes: 3, toleratesLongPauses: false);
        foreach (var sickness in Sicknesses)
        {
            var traffic = new ChatTraffic(ward, LongAnswer);
            await Task.Delay(WarmUpTime);
            var coordinator = await ward.FindCoordinatorAsync();
            var patient = ward.Serving.First(node => node == coordinator == isCoordinator);
            ward.Serving = [.. ward.Serving.Except([patient])];

            using var cure = new CancellationTokenSource();
            var began = DateTime.UtcNow;
            var fault = sickness.RunAsync(ward, patient, cure.Token);
            await Task.Delay(TimeToStepAside + JudgedTime);
            var answered = traffic.StopAsync();
            await ExpectOutcomeAsync(stage, ward, patient, sickness);
            var chats = await answered;
            Judge(stage, sickness, chats.FindAll(chat => chat.SentAt >= began), began);
            stage.Expect(chats.TrueForAll(chat => chat.IsWhole), $"{sickness.Name}: not whole are {string.Join("; ", chats.Where(chat => !chat.IsWhole))}");

            await cure.CancelAsync();
            await fault;
            await RestoreAsync(stage, ward, patient, sickness, isCoordinator);
        }
    }

    private static void Judge(Stage stage, Sickness sickness, List<Chatter> chats, DateTime began)
    {
        var slowest = chats.Where(chat => chat.SentAt >= began + TimeToStepAside).Max(chat => chat.Waited);
        var outcome = sickness.Outcome switch { Outcome.Works => "keeps working", Outcome.StepsAside => "steps aside", _ => "exits" };
        Figures.Print($"{sickness.Name}, and {outcome}", $"{chats.Max(chat => chat.Waited).TotalSeconds:0.0} s, then {slowest.TotalSeconds:0.00} s");
        stage.Time(sickness.Name, slowest, PromisedSeconds);
    }

    private static async Task ExpectOutcomeAsync(Stage stage, Ward ward, NodeProcess patient, Sickness sickness)
    {
        if (sickness.Outcome == Outcome.IsRemoved)
        {
            await Instances.UntilOneNetworkAsync(ward.Serving);
        }
        else if (sickness.Outcome == Outcome.StepsAside)
        {
            await TestCluster.UntilAsync($"{patient.Name} is unready", TimeSpan.FromSeconds(30), async () => !await patient.CheckReadyAsync());
            stage.Expect((await ward.DiagnoseAsync()).Exists(finding => Ward.Names(finding, patient)), $"{sickness.Name}: the doctor finds nothing");
            stage.Expect(await ward.FindCoordinatorAsync() != patient, $"{sickness.Name}: it has kept the coordinator");
        }

        foreach (var node in ward.Serving) stage.Expect(await node.CheckReadyAsync(), $"{sickness.Name}: {node.Name} is unready too");
    }

    /// <summary>A node that has stepped aside returns only after half a minute. That is tested once, and others are replaced.</summary>
    private static async Task RestoreAsync(Stage stage, Ward ward, NodeProcess patient, Sickness sickness, bool wasCoordinator)
    {
        if (sickness.Outcome == Outcome.Works || sickness == NoStore)
        {
            ward.Serving = [patient, .. ward.Serving];
            await Instances.UntilOneNetworkAsync(ward.Serving);
            if (wasCoordinator) await TestCluster.UntilAsync("the coordinator is back", WarmUpTime, ward.FindCoordinatorAsync, node => node == patient);
            return;
        }

        if (sickness.Outcome == Outcome.StepsAside) patient.Stop();
        await stage.ExpectEndAsync(patient, exitCode: sickness.Outcome == Outcome.IsRemoved ? 75 : 0);
        await ward.AddAsync(1);
    }

    private static async Task CutStoreAsync(Ward ward, NodeProcess node, CancellationToken cure)
    {
        ward.LinkOf(node).Stop();
        await UntilAsync(cure);
        ward.LinkOf(node).Start();
    }

    private static async Task DelayStoreAsync(Ward ward, NodeProcess node, CancellationToken cure)
    {
        ward.LinkOf(node).Delay = TimeSpan.FromSeconds(1);
        await UntilAsync(cure);
        ward.LinkOf(node).Delay = TimeSpan.Zero;
    }

    /// <summary>The leak continues as a real one does, so the heap stays full also if pools release their buffers.</summary>
    private static async Task LeakAsync(Ward ward, NodeProcess node, CancellationToken cure)
    {
        while (!cure.IsCancellationRequested)
        {
            await node.Http.GetStringAsync("/leak", CancellationToken.None);
            await Task.Delay(TimeSpan.FromSeconds(3), cure).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task ThrottleAsync(Ward ward, NodeProcess node, CancellationToken cure)
    {
        while (!cure.IsCancellationRequested)
        {
            node.Freeze();
            await Task.Delay(900, CancellationToken.None);
            node.Thaw();
            await Task.Delay(100, CancellationToken.None);
        }
    }

    private static Task BlockAsync(Ward ward, NodeProcess node, CancellationToken cure) => Task.WhenAll(Enumerable.Range(0, BlockingRequests).Select(async _ =>
    {
        while (!cure.IsCancellationRequested && node.IsRunning)
        {
            Task request = node.Http.GetStringAsync("/block", cure);
            await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (request.IsFaulted) await Task.Delay(TimeSpan.FromSeconds(1), CancellationToken.None);
        }
    }));

    private static async Task BlockForGoodAsync(Ward ward, NodeProcess node, CancellationToken cure)
    {
        await node.Http.GetStringAsync("/limit-threads", CancellationToken.None);
        await BlockAsync(ward, node, cure);
    }

    /// <summary>All nodes have agents that block, and get their share.</summary>
    private static Task RunBatchAsync(Ward ward, NodeProcess node, CancellationToken cure) => Task.WhenAll(Enumerable.Range(0, 600).Select(async _ =>
    {
        using var answer = await node.Http.PostAsJsonAsync("/v1/tasks", new { capability = "block", input = 20_000 }, CancellationToken.None);
        answer.EnsureSuccessStatusCode();
    }));

    private static async Task UntilAsync(CancellationToken cure) =>
        await Task.Delay(Timeout.InfiniteTimeSpan, cure).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <param name="RunAsync">Keeps the node sick until the token is cancelled.</param>
    private sealed record Sickness(string Name, Outcome Outcome, Func<Ward, NodeProcess, CancellationToken, Task> RunAsync);
}
