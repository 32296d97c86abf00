using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using AgentNet.Cli;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Tests the README's cluster, which is its block of "console", and what it quotes from other pages. GuideTests runs its program.</summary>
public sealed partial class ReadmeTests
{
    private static readonly Page Readme = new("README.md");

    [FactIf(Has.Unix)]
    [Trait("Speed", "Slow")]
    public async Task The_commands_of_the_cluster_print_what_the_README_shows()
    {
        var script = ReadScript(Readme);
        script.ShouldContain(entry => IsKill(entry.Command));

        await using var terminal = new Terminal();
        await terminal.StartAsync([script[0].Command]);
        foreach (var (command, shown) in script.Skip(1))
        {
            // A node may hear of a change of the members a moment after the others. A kill cannot be repeated.
            TimeSpan? timeout = IsKill(command) ? TimeSpan.Zero : null;
            await Wait.UntilAsync(() => RunAsync(command, terminal.Folder), printed => IsSame(shown, printed), timeout, $"the README's output of {command}");
        }
    }

    [Fact]
    public void The_Chinese_README_shows_the_same_cluster()
    {
        Flatten(new Page("docs/README.zh-CN.md")).ShouldBe(Flatten(Readme));

        static IEnumerable<string> Flatten(Page page) => ReadScript(page).SelectMany(entry => entry.Output.Prepend(entry.Command));
    }

    /// <summary>ExistingAgentGuideTests compares the diff of the guide with the sample.</summary>
    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/README.zh-CN.md")]
    public void The_diff_is_that_of_the_guide(string page) => new Page(page).Blocks("diff").ShouldBe(new Page("docs/start/existing-agent.md").Blocks("diff"));

    private static List<(string Command, string[] Output)> ReadScript(Page page) =>
    [
        .. Prompt().Split(Remark().Replace(page.Blocks("console").Single(), ""))
            .Select(LinesOf).Where(lines => lines.Length > 0).Select(lines => (lines[0], lines[1..])),
    ];

    private static string[] LinesOf(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static bool IsKill(string command) => command.StartsWith("agentnet kill ", StringComparison.Ordinal);

    /// <summary>Ports and times may differ. So may the order of lines: nodes join, and a kill is noticed, concurrently.</summary>
    private static bool IsSame(string[] shown, string[] printed) => shown.Length == printed.Length
        && shown.All(line => printed.Any(other => ShownLine.Matches(Port().Replace(line, ""), Port().Replace(other, ""))));

    private static async Task<string[]> RunAsync(string command, string dataFolder)
    {
        await using var text = new StringWriter();
        await using var output = TextWriter.Synchronized(text);
        await CommandLine.RunAsync([.. CommandLineParser.SplitCommandLine(command).Skip(1), "--data", dataFolder], output, output);
        return LinesOf(text.ToString());
    }

    [GeneratedRegex("^(?=agentnet )", RegexOptions.Multiline)]
    private static partial Regex Prompt();

    [GeneratedRegex("  +#.*")]
    private static partial Regex Remark();

    [GeneratedRegex(@"(?<=127\.0\.0\.1):\d+")]
    private static partial Regex Port();
}
