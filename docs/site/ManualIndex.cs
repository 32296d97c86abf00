using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace AgentNet.Site;

/// <summary>Reads the sections and pages of docs/README.md, the only list of the manual's pages.</summary>
internal sealed partial class ManualIndex
{
    private const string Summary = """
        # AkkaAgentNet

        > A library for .NET that runs AI agents, teams and workflows on a cluster, and finishes their work even when nodes die.

        """;

    private readonly List<(string Title, List<Entry> Entries)> _sections = [];

    public ManualIndex(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            if (line.StartsWith("## ", StringComparison.Ordinal)) _sections.Add((line[3..], []));
            if (Line().Match(line) is not { Success: true, Groups: var parts }) continue;

            var page = Pages.NameOf(Pages.Resolve("docs/README.md", parts["file"].Value));
            _sections[^1].Entries.Add(new Entry(parts["title"].Value, page, parts["subject"].Value));
        }
    }

    /// <summary>Returns the navigation. JSON is valid YAML.</summary>
    public string ToToc() => JsonSerializer.Serialize(_sections.Select(section => new
    {
        name = section.Title,
        items = section.Entries.Select(entry => new { name = entry.Title, href = $"../{entry.Page}" }),
    }));

    /// <summary>Returns the index for language models, in the format of llmstxt.org.</summary>
    public string ToLlmsText()
    {
        var text = new StringBuilder(Summary);
        foreach (var (title, entries) in _sections)
        {
            text.Append($"\n## {title}\n\n");
            foreach (var entry in entries) text.Append($"- [{entry.Title}]({entry.Page}){entry.Subject}\n");
        }

        return text.ToString();
    }

    [GeneratedRegex(@"^\* \[(?<title>[^\]]+)\]\((?<file>[^)#]+)[^)]*\)(?<subject>.*)")]
    private static partial Regex Line();

    private sealed record Entry(string Title, string Page, string Subject);
}
