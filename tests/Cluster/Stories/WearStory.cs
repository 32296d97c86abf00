using ClusterTests.Nodes;

namespace ClusterTests.Stories;

/// <summary>
/// Random faults, one after the other; in a large run one per minute. One node survives them all without a
/// restart, and its memory, threads and files must not grow.
/// </summary>
internal static class WearStory
{
    // The minimum number of measurements. With fewer, the growth may only be the warm-up of the process.
    private const int LooksToJudge = 20;

    // Growth that is normal: results are kept for late requests, and no garbage collection frees everything. A leak exceeds this in an hour of faults.
    private const int MegabytesToSpare = 100;
    private static readonly TimeSpan BetweenFaults = TimeSpan.FromMinutes(1);

    public static async Task RunAsync(Stage stage)
    {
        var (cluster, random, traffic) = (stage.Cluster, stage.Random, stage.StartTraffic(submitters: 40, speakers: 10));
        var lasting = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        var others = cluster.Nodes.Except([lasting]).ToList();
        var (looks, disk, began) = (new List<Footprint>(), stage.Postgres!.GetMegabytes(), DateTime.UtcNow);
        var (faults, pause) = (new List<string>(), stage.IsLarge ? BetweenFaults : TimeSpan.Zero);
        while (faults.Count < (stage.Faults ?? (stage.IsLarge ? LooksToJudge : 1)))
        {
            var time = TimeSpan.FromSeconds(random.Next(1, 5));
            var fault = random.Next(5);
            var node = fault < 2 ? others[random.Next(others.Count)] : cluster.Nodes[random.Next(cluster.Nodes.Count)];
            faults.Add(fault switch { 0 => "killed", 1 => "stopped", 2 => "frozen", 3 => "cut off", _ => "database away" });
            switch (fault)
            {
                case 0:
                    node.Kill();
                    break;
                case 1:
                    node.Stop();
                    await stage.ExpectEndAsync(node, exitCode: 0);
                    break;
                case 2:
                    node.Freeze();
                    await Task.Delay(time);
                    node.Thaw();
                    break;
                case 3:
                    cluster.Network.CutOff(node.Host);
                    await Task.Delay(time);
                    cluster.Network.Heal();
                    break;
                default:
                    stage.Postgres.Kill();
                    await Task.Delay(time);
                    await stage.Postgres.StartAsync();
                    break;
            }

            await cluster.StartAsync();
            looks.Add(await lasting.GetFootprintAsync());
            await Task.Delay(pause);
        }

        await traffic.StopAsync();
        stage.Tell(string.Join(", ", faults.CountBy(fault => fault).Select(fault => $"{fault.Value} times {fault.Key}")));
        stage.Tell($"{traffic.Tasks} tasks, slowest acceptance {stage.Client.SlowestAcceptance.TotalSeconds:0.0} s");
        stage.Tell($"the database grew by {stage.Postgres.GetMegabytes() - disk} MB");
        stage.Tell($"{lasting.Name} after {(DateTime.UtcNow - began).TotalMinutes:0} minutes: {looks[^1]}");
        if (looks.Count < LooksToJudge) return;

        var (early, late) = (looks[..(looks.Count / 3)], looks[^(looks.Count / 3)..]);
        ExpectNoGrowth("megabytes", look => look.Megabytes, MegabytesToSpare);
        ExpectNoGrowth("threads", look => look.Threads, 20);
        ExpectNoGrowth("files", look => look.Files, 50);

        void ExpectNoGrowth(string what, Func<Footprint, int> measure, int tolerance)
        {
            var (before, after) = (early.Average(measure), late.Average(measure));
            stage.Tell($"{what} {before:0} early and {after:0} late");
            stage.Expect(after < before + tolerance, $"{lasting.Name} grew from {before:0} to {after:0} {what}");
        }
    }
}
