using System.Text.RegularExpressions;

namespace AgentNet.Repository.Tests.Source;

/// <summary>Every story is in a part of .ci/run, and a workflow runs every part.</summary>
public sealed class PartTests
{
    private const string Stories = "tests/Cluster/Stories";

    private static readonly List<string> Parts = Find(".ci/run", @"^([\w-]+): ");

    [Fact]
    public void Every_story_is_in_a_part() => (
        from file in Directory.GetFiles(RepositoryRoot.Find(Stories), "*Story.cs")
        from method in Regex.Matches(File.ReadAllText(file), @"public static (?:async )?Task (\w+)\(Stage \w+\)")
        select $"{Path.GetFileNameWithoutExtension(file)}.{method.Groups[1]}")
        .ShouldBeSubsetOf(Find($"{Stories}/Story.cs", @"(\w+Story\.\w+)"), "Add the story to Story.Parts.");

    [Fact]
    public void The_script_runs_every_part_with_stories() =>
        Find($"{Stories}/Story.cs", @"\[""([\w-]+)""\] =").SelectMany(part => new[] { part, part.Replace("soak", "stories") })
            .ShouldBeSubsetOf(Find(".ci/run", @"^([\w-]+: .*)").SelectMany(line => line.Split(' ', ':', '"')));

    [Fact]
    public void The_workflows_run_every_part() => (
        from workflow in (string[])["nightly", "release"]
        from part in Find($".github/workflows/{workflow}.yml", @"'\[(.+)\]'").Single().Split(", ")
        select part.Trim('"')).ShouldBe(Parts);

    [Fact]
    public void Every_part_is_described() => Parts.ShouldBeSubsetOf(Find("tests/README.md", @"^\| `([\w-]+)` \|"));

    private static List<string> Find(string file, string pattern)
    {
        var found = Regex.Matches(File.ReadAllText(RepositoryRoot.Find(file)), pattern, RegexOptions.Multiline);
        found.ShouldNotBeEmpty($"{file} has nothing like {pattern}");
        return [.. found.Select(match => match.Groups[1].Value)];
    }
}
