using System.Text.Json;
using AgentNet.Cli.Output;
using AgentNet.Node.Updates;

namespace AgentNet.Cli.Commands.Check;

/// <summary>Prints the report of a check for people: the numbers, then each reason once with an example.</summary>
internal static class CheckOutput
{
    private const int MaxReasons = 20;

    public static void Print(CommandContext context, CheckReport report)
    {
        var (tasks, threads) = (report.Tasks.Values.Sum(), report.Threads.Values.Sum());
        var work = $"{Count(tasks, "open task")} and {Count(threads, "thread")}";
        context.Out.WriteLine($"Checked {report.Service} {report.Version} against {work} in {report.Seconds:0.0} s.");
        if (report.Others.Count > 0) context.Out.WriteLine($"Also checked: {report.Others.Values.Sum():N0} schedules, triggers and memories of agents.");
        if (report.OtherTasks > 0) context.Out.WriteLine($"Left out: {Count(report.OtherTasks, "task")} of other programs and workers.");
        if (tasks + threads > 0)
        {
            context.Out.WriteLine();
            context.PrintTable(
                ["FORECAST", "TASKS", "THREADS"],
                report.Tasks.Keys.Union(report.Threads.Keys).Order().Select(string?[] (forecast) =>
                    [NameOf(forecast), $"{report.Tasks.GetValueOrDefault(forecast):N0}", $"{report.Threads.GetValueOrDefault(forecast):N0}"]));
        }

        var groups = report.Verdicts.GroupBy(verdict => (verdict.Forecast, verdict.Kind, verdict.Name, verdict.Reason)).ToList();
        foreach (var alike in groups.Take(MaxReasons))
        {
            var (first, count) = (alike.First(), Count(alike.Count(), alike.Key.Kind));
            context.Out.WriteLine(SafeText.Of($"\n{NameOf(first.Forecast)}: {count} of {first.Name}, such as {first.Id}"));
            context.Out.WriteLine($"  {SafeText.OfLine(first.Reason ?? "")}{(first.Code is null ? "" : $" ({first.Code})")}");
        }

        if (groups.Count > MaxReasons) context.Out.WriteLine($"\nThere are {groups.Count - MaxReasons:N0} more reasons. --json lists all.");
        foreach (var gap in report.Unexamined.Take(MaxReasons))
            context.Out.WriteLine(SafeText.Of($"\nnot examined: {Count(gap.Count, gap.Kind)} of {gap.Name}, such as {gap.Example}\n  {gap.Reason}"));
        if (report.Migration is { } migration) context.Out.WriteLine(SafeText.Of($"\n{migration}"));
        context.Out.WriteLine($"\n{Conclude(report)}");
    }

    private static string Conclude(CheckReport report) => report.ExitCode switch
    {
        CheckReport.Safe when report.Unexamined.Count > 0 => "Nothing speaks against this build, but test what was not examined.",
        CheckReport.Safe => "This build can be deployed.",
        CheckReport.Incomplete => "The check is incomplete: it could not look at those marked 'unknown'. --json lists them.",
        _ => "Do not deploy this build as it is." + (report.Verdicts.FirstOrDefault(verdict => verdict.IsTask) is { } task
            ? $" To see a task: agentnet task {SafeText.OfLine(task.Id)}"
            : ""),
    };

    private static string NameOf(Forecast forecast) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{forecast}");

    private static string Count(int count, string thing) => $"{count:N0} {thing}{(count == 1 ? "" : "s")}";
}
