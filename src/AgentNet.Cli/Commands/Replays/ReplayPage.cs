using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using AgentNet.AI.Evaluation.Replays;
using AgentNet.Gateway;

namespace AgentNet.Cli.Commands.Replays;

/// <summary>Writes a replay as one HTML file. All text is encoded, and the page may neither run scripts nor load anything.</summary>
internal static partial class ReplayPage
{
    // Finding the common words needs memory for each pair of them. Longer answers are shown without marks.
    private const int MaxPairsOfWords = 4_000_000;

    private const string Head = """
        <!DOCTYPE html>
        <html lang="en">
        <meta charset="utf-8">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <style>
        :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
        body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
        h2 { font-size: 1rem; margin-top: 2.5rem; }
        table { width: 100%; table-layout: fixed; border-collapse: collapse; }
        th, td { padding: .3rem .6rem; border-bottom: 1px solid #8885; text-align: left; vertical-align: top; }
        th:first-child { width: 11rem; }
        td, blockquote, h2 { white-space: pre-wrap; overflow-wrap: anywhere; unicode-bidi: plaintext; }
        blockquote { margin: .5rem 0; padding-left: .8rem; border-left: 3px solid #8885; }
        del { background: #e5534b44; }
        ins { background: #46954a55; }
        </style>

        """;

    public static string Write(ReplayReport report)
    {
        var title = Encode($"Replay of {report.Capability}");
        var page = new StringBuilder(Head).AppendLine($"<title>{title}</title><h1>{title}</h1><p>{Encode(ReplayTable.Summarize(report))}</p>");
        AddTable(page, ReplayTable.RowsOf(report).Select(row => (row[0]!, Encode(row[1]), Encode(row[2]))));
        foreach (var note in ReplayTable.NotesOf(report)) page.AppendLine($"<p>{Encode(note)}</p>");
        foreach (var task in report.Tasks.Where(task => task.Outcome is not (ReplayOutcome.Same or ReplayOutcome.NotRun)).OrderBy(task => task.Outcome))
        {
            page.AppendLine($"<h2>{Encode($"{task.TaskId}: {Format.Word(task.Outcome)}")}</h2>");
            if (task.Reason is not null) page.AppendLine($"<p>{Encode(task.Reason)}</p>");
            if (task is not { Original: { } before, Replay: { } after }) continue;

            page.AppendLine($"<blockquote>{Encode(task.Question)}</blockquote>");
            var calls = Compare("calls", CallsOf(before), CallsOf(after));
            AddTable(page, [calls, Compare("answer", before.Text, after.Text), ("scores", ScoresOf(before), ScoresOf(after))]);
        }

        return page.ToString();
    }

    private static string Encode(string? text) => WebUtility.HtmlEncode(text ?? "");

    private static string CallsOf(ReplayAnswer answer) =>
        string.Join('\n', answer.Calls.Select(call => $"{call.Name} {JsonSerializer.Serialize(call.Arguments, GatewayJson.Options)}"));

    private static string ScoresOf(ReplayAnswer answer) =>
        Encode(string.Join('\n', answer.Scores.Select(score => $"{score.Name} {score.Value:0.00} ({Format.Word(score.Source)})")));

    /// <param name="rows">Both sides are HTML.</param>
    private static void AddTable(StringBuilder page, IEnumerable<(string Name, string Original, string Replay)> rows)
    {
        page.AppendLine("<table><tr><th></th><th>original</th><th>replay</th></tr>");
        foreach (var (name, original, replay) in rows.Where(row => row.Original + row.Replay != ""))
            page.AppendLine($"<tr><th>{Encode(name)}</th><td>{original}</td><td>{replay}</td></tr>");
        page.AppendLine("</table>");
    }

    /// <summary>Marks the words that are not in the longest common subsequence.</summary>
    private static (string Name, string Original, string Replay) Compare(string name, string before, string after)
    {
        var (left, right) = (WordEnd().Split(before), WordEnd().Split(after));
        if ((long)left.Length * right.Length > MaxPairsOfWords) return (name, Encode(before), Encode(after));

        var common = new int[left.Length + 1, right.Length + 1];
        for (var i = left.Length - 1; i >= 0; i--)
        {
            for (var j = right.Length - 1; j >= 0; j--)
                common[i, j] = left[i] == right[j] ? common[i + 1, j + 1] + 1 : Math.Max(common[i + 1, j], common[i, j + 1]);
        }

        var (original, replay) = (new StringBuilder(), new StringBuilder());
        for (var (i, j) = (0, 0); i < left.Length || j < right.Length;)
        {
            if (i < left.Length && j < right.Length && left[i] == right[j])
            {
                original.Append(Encode(left[i++]));
                replay.Append(Encode(right[j++]));
            }
            else if (j == right.Length || (i < left.Length && common[i + 1, j] >= common[i, j + 1]))
            {
                original.Append($"<del>{Encode(left[i++])}</del>");
            }
            else
            {
                replay.Append($"<ins>{Encode(right[j++])}</ins>");
            }
        }

        return (name, $"{original.Replace("</del><del>", "").Replace("<del></del>", "")}", $"{replay.Replace("</ins><ins>", "").Replace("<ins></ins>", "")}");
    }

    // After spaces and punctuation, also that of languages without spaces.
    [GeneratedRegex(@"(?<=[\s\p{P}])(?=\S)")]
    private static partial Regex WordEnd();
}
