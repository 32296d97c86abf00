namespace AgentNet.Repository.Tests.Docs;

/// <summary>Tests docs/start/existing-agent.md against the sample whose code it shows.</summary>
public sealed class ExistingAgentGuideTests
{
    private static readonly string Sample = RepositoryRoot.Find("src/samples/BlazorChat");

    [Theory]
    [InlineData("diff", "Program.cs")]
    [InlineData("razor", "Chat.razor")]
    public void The_code_is_that_of_the_sample(string language, string file) =>
        LinesOf(language).ShouldBeSubsetOf(File.ReadLines(Path.Combine(Sample, file)).Select(line => line.Trim()));

    [Fact]
    public void The_diff_has_each_line_that_names_the_product() => Directory.GetFiles(Sample, "*.cs").Concat(Directory.GetFiles(Sample, "*.razor"))
        .SelectMany(File.ReadLines).Select(line => line.Trim()).Where(line => line.Contains("AgentNet") && !line.StartsWith('/'))
        .ShouldBeSubsetOf(LinesOf("diff"));

    private static IEnumerable<string> LinesOf(string language) =>
        new Page("docs/start/existing-agent.md").Blocks(language).Single().Split('\n').Select(line => line.TrimStart('+').Trim());
}
