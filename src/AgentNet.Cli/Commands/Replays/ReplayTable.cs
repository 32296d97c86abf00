using AgentNet.AI.Evaluation.Replays;
using AgentNet.Tasks.Costs;

namespace AgentNet.Cli.Commands.Replays;

/// <summary>The summary of a replay, for the terminal and the page.</summary>
internal static class ReplayTable
{
    private const int MaxReasons = 10;

    public static string CountOf(int tasks) => tasks == 1 ? "1 task" : $"{tasks} tasks";

    public static void Print(CommandContext context, ReplayReport report)
    {
        context.Out.WriteLine(Summarize(report));
        if (RowsOf(report) is { Count: > 0 } rows) context.PrintTable(["", "ORIGINAL", "REPLAY"], rows);
        foreach (var note in NotesOf(report)) context.Tell(note);
    }

    public static string Summarize(ReplayReport report) => $"{CountOf(report.Tasks.Count)}: "
        + string.Join(", ", report.Tasks.CountBy(task => task.Outcome).OrderBy(same => same.Key).Select(same => $"{same.Value} {Format.Word(same.Key)}"));

    /// <summary>Returns the name, the original and the replay of each figure. There are none if no task could be compared.</summary>
    public static List<string?[]> RowsOf(ReplayReport report)
    {
        if (!report.Tasks.Any(task => task.Outcome is ReplayOutcome.Same or ReplayOutcome.Changed)) return [];

        var scores = report.Original.Scores.Concat(report.Replay.Scores).Select(score => (score.Name, score.Source)).Distinct().Order();
        return
        [
            ["changed answers", "", $"{report.ChangedAnswers}"],
            ["changed calls", "", $"{report.ChangedCalls}"],
            ["calls without a record", "", $"{report.Tasks.Count(task => task.Outcome == ReplayOutcome.UnrecordedCall)}"],
            Row("calls", side => $"{side.Calls:N0}"),
            Row("tokens", side => $"{side.Usage.Tokens:N0}"),
            Row("cost", side => side.Usage.Cost is { } cost ? CostNotes.FormatCost(cost) : "no price"),
            Row("time of the model", side => Format.Duration(side.Usage.TimeMs)),
            .. scores.Select(key => Row(
                $"{key.Name} ({Format.Word(key.Source)})",
                side => side.Scores.FirstOrDefault(score => (score.Name, score.Source) == key) is { } found ? $"{found.Mean:0.00} (n={found.Count})" : "")),
        ];

        string?[] Row(string name, Func<ReplayTotals, string> show) => [name, show(report.Original), show(report.Replay)];
    }

    public static IEnumerable<string> NotesOf(ReplayReport report)
    {
        foreach (var (reason, count) in report.Tasks.Select(task => task.Reason).OfType<string>().CountBy(reason => reason).Take(MaxReasons))
            yield return $"{CountOf(count)}: {reason}";
        if (report.Problem is { } problem) yield return $"The replay ended early: {problem.Message} ({problem.Code})";
        else if (report.Tasks.Count(task => task.Outcome == ReplayOutcome.NotRun) is > 0 and var gone) yield return $"{CountOf(gone)}: expired or forgotten.";
        if (report.Spent > 0) yield return $"The replay has cost {CostNotes.FormatCost(report.Spent)} in all.";
    }
}
