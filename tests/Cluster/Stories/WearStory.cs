using ClusterTests.Clients;
using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Faults, one after the other, while a <see cref="Probe"/> measures the downtime of each. The first ones hit the node of the coordinator. Then one node
/// survives all others without a restart, in a large run one per minute, and its heap, threads and files must not grow.
/// </summary>
internal static class WearStory
{
    // The minimum number of measurements. With fewer, the growth may only be the warm-up of the process.
    private const int LooksToJudge = 20;

    // Growth that is normal, since results are kept for late requests. A leak exceeds this in an hour of faults.
    private const int MegabytesToSpare = 100;

    // The heap has levelled off if the last third of the run adds no more than this share to the middle third.
    private const double LevelGrowth = 0.05;
    private const double Availability = 0.9995;

    private static readonly TimeSpan AllowedDowntime = TimeSpan.FromDays(30) * (1 - Availability);
    private static readonly TimeSpan BetweenFaults = TimeSpan.FromMinutes(1);

    // Long enough for all requests that a fault has delayed to end before the next one.
    private static readonly TimeSpan TimeToSettle = 3 * Probe.RequestTimeout;

    private static readonly Fault[] NodeFaults =
    [
        new("stopped", EndsNode: true, StopAsync),
        new("killed", EndsNode: true, KillAsync),
        new("silent for good", EndsNode: true, LoseAsync),
        new("frozen for 1 to 4 s", EndsNode: false, FreezeAsync),
        new("cut off for 1 to 4 s", EndsNode: false, CutOffAsync),
    ];

    private static readonly Fault DatabaseFault = new("away for 1 to 4 s", EndsNode: false, KillDatabaseAsync);

    public static async Task RunAsync(Stage stage)
    {
        var cluster = stage.Cluster;

        // The load of a large run leaves a starting node little processor time, which would count as downtime.
        var traffic = stage.IsLarge ? stage.StartTraffic(submitters: 40, speakers: 10) : stage.StartTraffic();
        var count = stage.Faults ?? (stage.IsLarge ? LooksToJudge : 1);
        var disk = stage.Postgres!.GetMegabytes();
        var downtimes = new List<Downtime>();

        // The first requests of a process are slow without any fault.
        await Task.Delay(TimeToSettle);
        await using var probe = new Probe(cluster.Nodes);

        // The coordinator runs on the oldest node, so below it would soon be on the one that never ends.
        foreach (var fault in Deal(NodeFaults, stage.Random).Take(count / 2))
            await MeasureAsync(fault, await cluster.FindCoordinatorAsync(), TimeToSettle);

        var lasting = cluster.Nodes[stage.Random.Next(cluster.Nodes.Count)];
        var process = lasting.ProcessId;
        var began = DateTime.UtcNow;
        var looks = new List<Footprint>();
        foreach (var fault in Deal([.. NodeFaults, DatabaseFault], stage.Random).Take(count))
        {
            var nodes = cluster.Nodes.Where(node => !fault.EndsNode || node != lasting).ToList();
            await MeasureAsync(fault, nodes[stage.Random.Next(nodes.Count)], stage.IsLarge ? BetweenFaults : TimeToSettle);
            looks.Add(await lasting.GetFootprintAsync());
        }

        await traffic.StopAsync();
        PrintTable(downtimes);
        Figures.Print("requests that succeeded without a retry", $"{1 - ((double)probe.Failures / probe.Requests):0.0 %} of {probe.Requests:n0}");
        Figures.Print("tasks of the other clients", $"{traffic.Tasks:n0}");
        Figures.Print("their slowest submission", stage.Client.SlowestAcceptance);
        stage.Tell($"{downtimes.Count} faults");
        stage.Tell($"the database grew by {stage.Postgres.GetMegabytes() - disk} MB");
        stage.Tell($"{lasting.Name} after {(DateTime.UtcNow - began).TotalMinutes:0} minutes: {looks[^1]}");
        stage.Expect(probe.Failures < probe.Requests / 2, $"{probe.Failures} of {probe.Requests} requests have failed");
        if (lasting.ProcessId != process) stage.Tell($"{lasting.Name} was removed and restarted, so its growth is not judged");
        else if (looks.Count >= LooksToJudge) JudgeGrowth(stage, lasting, looks);

        // All failures until the next fault count, also those while the node starts again.
        async Task MeasureAsync(Fault fault, NodeProcess node, TimeSpan pause)
        {
            var target = fault == DatabaseFault ? "the database" : node == await cluster.FindCoordinatorAsync() ? "the coordinator's node" : "another node";
            var failures = probe.Failures;
            await fault.RunAsync(stage, node);
            await Task.Delay(Probe.RequestTimeout);
            await cluster.StartAsync();
            await Task.Delay(pause);
            downtimes.Add(new Downtime($"{target} is {fault.Name}", (probe.Failures - failures) * Probe.Interval.TotalSeconds));
            Console.WriteLine($"{downtimes.Count,3}. {downtimes[^1].Fault}: {downtimes[^1].Seconds:0.00} s lost");
        }
    }

    /// <summary>Returns the faults without end, in rounds that have each kind once.</summary>
    private static IEnumerable<Fault> Deal(Fault[] kinds, Random random)
    {
        while (true)
        {
            foreach (var fault in kinds.OrderBy(_ => random.Next())) yield return fault;
        }
    }

    private static void PrintTable(List<Downtime> downtimes)
    {
        Figures.Print("fault", "times  mean s lost  most s lost  allowed in 30 days");
        foreach (var kind in downtimes.GroupBy(one => one.Fault, one => one.Seconds).OrderByDescending(kind => kind.Max()))
        {
            var allowed = kind.Max() == 0 ? "any number" : $"{Math.Floor(AllowedDowntime.TotalSeconds / kind.Max()):N0}";
            Figures.Print(kind.Key, $"{kind.Count(),5}  {kind.Average(),11:0.00}  {kind.Max(),11:0.00}  {allowed,18}");
        }
    }

    private static void JudgeGrowth(Stage stage, NodeProcess node, List<Footprint> looks)
    {
        var third = looks.Count / 3;
        var growth = ExpectNoGrowth("megabytes of heap", look => look.Megabytes, MegabytesToSpare);
        stage.Tell($"the heap {(growth <= LevelGrowth ? "levels off" : "still grows")} ({100 * growth:+0;-0} % in the last third)");
        ExpectNoGrowth("threads", look => look.Threads, 20);
        ExpectNoGrowth("files", look => look.Files, 50);

        // Returns the share by which the last third exceeds the middle one.
        double ExpectNoGrowth(string what, Func<Footprint, int> measure, int tolerance)
        {
            var early = looks[..third].Average(measure);
            var middle = looks[third..^third].Average(measure);
            var late = looks[^third..].Average(measure);
            Figures.Print($"{what}, by third of the run", $"{early:0}, {middle:0}, {late:0}");
            stage.Expect(late < early + tolerance, $"{node.Name} grew from {early:0} to {late:0} {what}");
            return (late / middle) - 1;
        }
    }

    private static Task StopAsync(Stage stage, NodeProcess node)
    {
        node.Stop();
        return stage.ExpectEndAsync(node, exitCode: 0);
    }

    private static Task KillAsync(Stage stage, NodeProcess node)
    {
        node.Kill();
        return Task.CompletedTask;
    }

    /// <summary>A machine that fails closes no connection, so the others must wait for its silence.</summary>
    private static async Task LoseAsync(Stage stage, NodeProcess node)
    {
        var witness = stage.Cluster.Nodes.First(other => other != node);
        node.Freeze();
        await TestCluster.UntilAsync(
            $"{node.Name} is removed",
            TimeSpan.FromSeconds(60),
            async () => (await TestCluster.GetMembersAsync(witness)).TrueForAll(member => member.Name != node.Name));
        node.Kill();
    }

    private static async Task FreezeAsync(Stage stage, NodeProcess node)
    {
        node.Freeze();
        await WaitBrieflyAsync(stage);
        node.Thaw();
    }

    private static async Task CutOffAsync(Stage stage, NodeProcess node)
    {
        stage.Cluster.Network.CutOff(node.Host);
        await WaitBrieflyAsync(stage);
        stage.Cluster.Network.Heal();
    }

    private static async Task KillDatabaseAsync(Stage stage, NodeProcess node)
    {
        stage.Postgres!.Kill();
        await WaitBrieflyAsync(stage);
        await stage.Postgres.StartAsync();
    }

    private static Task WaitBrieflyAsync(Stage stage) => Task.Delay(TimeSpan.FromSeconds(stage.Random.Next(1, 5)));

    private sealed record Fault(string Name, bool EndsNode, Func<Stage, NodeProcess, Task> RunAsync);

    private sealed record Downtime(string Fault, double Seconds);
}
