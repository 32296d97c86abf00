namespace AgentNet.Repository.Tests.Docs;

/// <summary>Tests docs/start/support-desk.md against the sample whose code it shows.</summary>
public sealed class SupportDeskGuideTests
{
    private const string Sample = "src/samples/SupportDesk";

    [Theory]
    [InlineData("csharp")]
    [InlineData("html")]
    public void The_code_is_that_of_the_sample_and_its_tests(string language)
    {
        var files = CodeIn(Sample).Concat(CodeIn("tests/SupportDesk.Tests")).Select(File.ReadAllText).Select(Unindent).ToList();
        var blocks = new Page("docs/start/support-desk.md").Blocks(language).Select(Unindent).ToList();

        blocks.ShouldNotBeEmpty();
        blocks.Where(block => !files.Exists(file => file.Contains(block, StringComparison.Ordinal))).ShouldBeEmpty();
    }

    [Fact]
    public void The_program_and_its_pages_have_fewer_than_250_lines()
    {
        var lines = CodeIn(Sample).SelectMany(File.ReadLines).ToList();

        lines.Count.ShouldBeLessThan(250);
        lines.Where(line => line.Length > 160).ShouldBeEmpty();
    }

    private static IEnumerable<string> CodeIn(string folder) => Directory.GetFiles(RepositoryRoot.Find(folder), "*", SearchOption.AllDirectories)
        .Where(file => Path.GetExtension(file) is ".cs" or ".cshtml" or ".css");

    private static string Unindent(string code) => string.Join('\n', code.Split('\n').Select(line => line.TrimStart()));
}
