using System.CommandLine.Parsing;
using System.Text.RegularExpressions;
using AgentNet.Cli;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>A page of the documentation, with its commands and the output that it shows for them.</summary>
internal sealed partial class Page(string path, string? section = null)
{
    private readonly string _text = SectionOf(File.ReadAllText(RepositoryRoot.Find(path)), section);

    /// <summary>The paths of all pages, from the root of the repository.</summary>
    public static IReadOnlyList<string> Paths { get; } =
    [
        "README.md",
        .. new[] { ".github", "docs", "k8s", "src", "tests" }
            .SelectMany(folder => Directory.GetFiles(RepositoryRoot.Find(folder), "*.md", SearchOption.AllDirectories))
            .Select(file => Path.GetRelativePath(RepositoryRoot.Path, file).Replace('\\', '/'))
            .Where(file => !file.Contains("node_modules")).Order(StringComparer.Ordinal),
    ];

    public static string Unindent(string code) => string.Join('\n', code.Split('\n').Select(line => line.TrimStart()));

    public IEnumerable<string> Blocks(string language) =>
        Block().Matches(_text).Where(block => block.Groups["language"].Value == language).Select(block => block.Groups["code"].Value);

    /// <summary>Each command with the output below it. Blocks of "sh" show no output, and may contain other programs.</summary>
    public IEnumerable<(string Command, string[] Output)> Commands => Block().Matches(_text).Where(block => block.Groups["language"].Value is "" or "sh")
        .SelectMany(block => Command().Matches(block.Groups["code"].Value).Select(found => (
            found.Groups["command"].Value, block.Groups["language"].Value == "sh" ? [] : found.Groups["output"].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries))));

    /// <summary>
    /// What the reader of a guide types and sees, from top to bottom: the commands in blocks without a language, each with the output below it,
    /// and blocks of "log", which have no command and show what the program prints.
    /// </summary>
    public IEnumerable<(string? Command, string[] Output)> Script => Block().Matches(_text).SelectMany(block => block.Groups["language"].Value switch
    {
        "" => Prompt().Split(block.Groups["code"].Value).Select(LinesOf).Where(lines => lines.Length > 0)
            .Select(lines => ((string?)Remark().Replace(lines[0], ""), lines[1..])),
        "log" => [(null, LinesOf(block.Groups["code"].Value))],
        _ => Enumerable.Empty<(string?, string[])>(),
    });

    /// <summary>The complete commands within the text.</summary>
    public IEnumerable<string> NamedCommands => Named().Matches(_text).Select(found => found.Groups["command"].Value.ReplaceLineEndings(" ")).Where(IsWhole);

    private static string SectionOf(string text, string? heading) =>
        heading is null ? text : text.Split("\n## ").Single(part => part.StartsWith(heading, StringComparison.Ordinal));

    private static string[] LinesOf(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static bool IsWhole(string command) =>
        CommandLine.Root.Parse(CommandLineParser.SplitCommandLine(command).Skip(1).ToList()) is { Errors.Count: 0, CommandResult.Command.Action: not null };

    [GeneratedRegex("^(?=agentnet |curl |dotnet |kill )", RegexOptions.Multiline)]
    private static partial Regex Prompt();

    [GeneratedRegex("  +#.*")]
    private static partial Regex Remark();

    [GeneratedRegex("`(?<command>agentnet [^`]+)`")]
    private static partial Regex Named();

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<code>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    // Text in quotes may have several lines. Text after two spaces and a # is a remark for the reader.
    [GeneratedRegex(@"^(?<command>(agentnet|curl|python3|dotnet run --project src) ?('[^']*'|""[^""]*""|(?!  +#)[^'""\n])*)(  +#.*)?\n(?<output>((?!agentnet |curl |dotnet |python3 |kubectl ).*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Command();
}
