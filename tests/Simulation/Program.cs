using Simulation;

// dotnet run --project tests/Simulation -- [--seeds COUNT] [--seed FIRST] [--nodes COUNT]
var nodes = Math.Max(Read("--nodes", World.FewNodes), World.FewNodes);
var first = Read("--seed", 1);
var count = Read("--seeds", args.Contains("--seed") || nodes > World.FewNodes ? 1 : 1_000);
var failed = Enumerable.Range(first, count).AsParallel().AsOrdered().Select(seed => (Seed: seed, Rule: Run(seed, []))).Where(run => run.Rule != "").ToList();
foreach (var (seed, rule) in failed) Console.WriteLine($"Seed {seed} breaks {rule}");
if (failed.Count > 0 && nodes == World.FewNodes) Explain(failed[0].Seed, failed[0].Rule);
var tally = new Support.Tally();
tally.Add(isPassed: true, count - failed.Count);
tally.Add(isPassed: false, failed.Count);
return tally.End();

string Run(int seed, HashSet<int> skipped, TextWriter? trace = null)
{
    try
    {
        var world = new World(seed, nodes, skipped, trace);
        world.Run();
        if (world.IsLarge) Console.WriteLine($"Seed {seed}: {world.Describe()}");
        return "";
    }
    catch (Exception broken)
    {
        return broken is InvalidOperationException ? broken.Message : $"{broken}";
    }
}

// Removes all steps that the failure does not need, and prints the rest.
void Explain(int seed, string rule)
{
    HashSet<int> skipped = [];
    for (var size = World.StepCount / 2; size > 0; size /= 2)
        foreach (var steps in Enumerable.Range(0, World.StepCount).Chunk(size))
            if (Run(seed, [.. skipped, .. steps]).Split(':')[0] == rule.Split(':')[0]) skipped.UnionWith(steps);

    Console.WriteLine($"Seed {seed} with {World.StepCount - skipped.Count} of {World.StepCount} steps:");
    Console.WriteLine(Run(seed, skipped, Console.Out));
}

int Read(string option, int otherwise) => Array.IndexOf(args, option) is >= 0 and var index ? int.Parse(args[index + 1]) : otherwise;
