using System.CommandLine;
using ClusterTests;
using ClusterTests.Nodes;
using ClusterTests.Stories;

// The nodes run this program too.
if (args is ["node", .. var settings])
{
    NodeProgram.Run(settings);
    return Environment.ExitCode;
}

var part = new Option<string>("--part") { Description = "Runs the stories of this part of .ci/run. Only those of the soak judge times." };
part.AcceptOnlyFromAmong([.. Story.Parts.Keys]);
var large = new Option<bool>("--large") { Description = "Runs the stories with more clients, tasks and faults." };
var faults = new Option<int?>("--faults") { Description = "The number of faults in the story 'wear'." };
var name = new Option<string[]>("--story") { Description = "Runs these only.", AllowMultipleArgumentsPerToken = true };
name.AcceptOnlyFromAmong([.. Story.All.Select(story => story.Name).Distinct()]);
var seed = new Option<int?>("--seed") { Description = "Repeats the choices of a run, though not its timing." };
var keep = new Option<bool>("--keep") { Description = "Keeps logs and databases even if no story fails." };
var builds = new Option<DirectoryInfo>("--builds") { Description = "Keeps the builds of earlier releases in this folder, for the next run." };
var replicated = new Option<bool>("--replicated") { Description = "Runs the stories on nodes that store everything themselves. Those that need PostgreSQL or a fourth node fail." };
var setup = new Option<Setup?>("--setup") { Description = "Runs only the stories with this setup of nodes." };
var figures = new Option<bool>("--figures") { Description = "Judges no times. Only the figures of docs/benchmarks.md go to standard output." };
var command = new RootCommand("Kills, freezes and cuts off nodes while clients use them, and judges what the clients saw.")
{
    part, name, large, faults, seed, keep, builds, replicated, setup, figures,
};
command.SetAction(async (options, stop) =>
{
    var stories = options.GetValue(part) is { } partName ? Story.Parts[partName] : Story.All;
    if (options.GetValue(name) is { Length: > 0 } names) stories = [.. stories.Where(story => names.Contains(story.Name))];
    if (options.GetValue(setup) is { } chosenSetup) stories = [.. stories.Where(story => story.Setup == chosenSetup)];
    if (options.GetValue(large)) stories = [.. stories.Select(story => story with { IsLarge = true })];
    if (options.GetValue(replicated))
    {
        var moved = stories.Select(story => story.Setup is Setup.FiveReplicas or Setup.LargeReplicas ? story : story with { Setup = Setup.Replicated });
        stories = [.. moved.DistinctBy(story => (story.Name, story.Setup))];
    }

    if (stories.Count == 0)
    {
        Console.Error.WriteLine("This part or setup has none of these stories. Leave out --part and --setup.");
        return 2;
    }

    var isGate = options.GetValue(part) == "gate";
    var chosenSeed = options.GetValue(seed) ?? (isGate ? 1 : Random.Shared.Next(1000));
    WaitLimit.IgnoresTimes = options.GetValue(figures) || !Story.JudgesTimes(options.GetValue(part));
    if (options.GetValue(figures)) Figures.Separate();

    // Other users need access to the folder, since PostgreSQL runs as another user.
    var folder = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"agentnet-cluster-{Path.GetRandomFileName()}"));
    Console.WriteLine($"seed {chosenSeed}, files in {folder}");
    var buildsFolder = (options.GetValue(builds) ?? folder).FullName;
    var exitCode = await new Run(stories, chosenSeed, options.GetValue(faults), folder.FullName, buildsFolder).RunAsync(stop);
    if (exitCode == 0 && !options.GetValue(keep)) folder.Delete(recursive: true);
    return exitCode;
});
return await command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(10) });
