using System.Text.RegularExpressions;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Whatever a new user copies names the newest defaults.</summary>
public sealed partial class DefaultsTests
{
    private const string Newest = TestDefaults.Newest;

    [Fact]
    public void Each_page_sample_and_template_names_them_when_it_adds_a_node()
    {
        // Notes on releases and updates show the code of earlier programs.
        var pages = Page.Paths.Where(page => !page.StartsWith("docs/releases/", StringComparison.Ordinal) && page != "docs/upgrading.md");
        var calls = (
            from file in pages.Select(RepositoryRoot.Find).Concat(CodeIn("src/samples")).Concat(CodeIn("src/AgentNet.Templates"))
            from call in Call().Matches(File.ReadAllText(file))
            select $"{Path.GetRelativePath(RepositoryRoot.Path, file)}: {call.Value}").ToList();

        calls.ShouldNotBeEmpty();
        calls.Where(call => !call.Contains($"defaults: \"{Newest}\"", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("k8s/base/deployment.yaml")]
    [InlineData("docs/deploy/compose.yaml")]
    [InlineData("src/samples/ReviewTeam/agents.json")]
    public void A_file_of_settings_names_them(string file) =>
        File.ReadAllText(RepositoryRoot.Find(file)).ShouldMatch($@"Defaults""?:?\s+(value: )?""{Regex.Escape(Newest)}""");

    [Fact]
    public void A_sample_that_maps_the_API_runs_in_Development_so_that_it_needs_no_key()
    {
        var programs = CodeIn("src/samples").Where(file => File.ReadAllText(file).Contains(".MapAgentNet(", StringComparison.Ordinal)).ToList();

        programs.ShouldNotBeEmpty();
        programs.ShouldAllBe(program => new[] { program, Path.Combine(Path.GetDirectoryName(program)!, "Properties/launchSettings.json") }
            .Any(file => File.Exists(file) && File.ReadAllText(file).Contains("\"Development\"")));
    }

    private static string[] CodeIn(string folder) => Directory.GetFiles(RepositoryRoot.Find(folder), "*.cs", SearchOption.AllDirectories);

    [GeneratedRegex(@"(\.AddAgentNet|AgentNetClient\.JoinAsync)\(\s*.*")]
    private static partial Regex Call();
}
