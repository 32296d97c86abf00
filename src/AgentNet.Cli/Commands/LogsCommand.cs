using System.CommandLine;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Cluster;

namespace AgentNet.Cli.Commands;

internal static class LogsCommand
{
    private const string NoMatch = "No lines match. Only running nodes keep their lines: those of a node that has left are in the log of your platform.";

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static CliCommand Create()
    {
        var node = new Argument<string?>("NODE") { Description = "Only this node, such as n1", Arity = ArgumentArity.ZeroOrOne };
        var text = new Option<string?>("--text") { HelpName = "TEXT", Description = "Only lines that contain this, in upper or lower case" };
        var level = new Option<string?>("--level")
        {
            HelpName = "LEVEL",
            Description = "Only this level and higher ones: debug, information, warning, error or critical",
        };
        var trace = new Option<string?>("--trace") { HelpName = "ID", Description = "Only lines of this trace" };
        var task = new Option<string?>("--task") { HelpName = "ID", Description = "Only lines of this task and its sub-tasks" };
        var since = new Option<string?>("--since")
        {
            HelpName = "TIME",
            Description = "Only lines since this age or time, such as 15m or 7:00, in your time zone",
        };
        var until = new Option<string?>("--until") { HelpName = "TIME", Description = "Only lines before this age or time" };
        var command = new CliCommand("logs", "Shows or searches the latest log lines of the nodes", "agentnet logs --level warning --since 15m")
        {
            node, text, level, trace, task, since, until,
        };
        Follow(command, _ => "/v1/cluster/logs", async context =>
        [
            ("node", context.Get(node)), ("text", context.Get(text)), ("level", context.Get(level)), ("trace", context.Get(trace)),
            ("task", await TaskPrefix.ExpandAsync(context, context.Get(task))),
            .. ReadTimes(context.Get(since), context.Get(until), DateTimeOffset.UtcNow, TimeZoneInfo.Local),
        ]);
        return command;
    }

    /// <summary>Makes a command print the log lines of a path, and new ones too if that is requested.</summary>
    public static void Follow(
        CliCommand command, Func<CommandContext, string> pathOf, Func<CommandContext, Task<(string Name, string? Value)[]>>? filtersOf = null)
    {
        var limit = new Option<int?>("--limit") { HelpName = "N", Description = "How many lines to show of each node, up to 1000", DefaultValueFactory = _ => 100, CustomParser = Number.Between(1, 1000) };
        var follow = new Option<bool>("--follow", "-f") { Description = "Also print new lines, until Ctrl+C" };
        command.Add([limit, follow]);
        command.SetAction(async context =>
        {
            var filters = filtersOf is null ? [] : await filtersOf(context);
            var logs = await ReadAsync($"{context.Get(limit)}");
            if (!context.Get(follow))
            {
                context.Print(logs, () => Write(context, logs.Lines));
                if (logs.Lines.Count == 0) context.Tell(filters.Any(filter => filter.Value is not null) ? NoMatch : "Nothing was logged.");
                return TellOfGaps(context, logs);
            }

            Write(context, logs.Lines);
            TellOfGaps(context, logs);
            var last = new Dictionary<string, LogLineResource>();
            while (true)
            {
                foreach (var line in logs.Lines) last[line.Node] = line;
                await Task.Delay(PollInterval, context.CancellationToken);
                var missing = MissingNodesOf(logs).ToList();
                logs = await ReadAsync("1000");
                if (MissingNodesOf(logs).Except(missing).Any()) TellOfGaps(context, logs with { CompleteSince = null });

                // The line numbers of a node begin at 1 again when it restarts.
                Write(context, logs.Lines.Where(line => !last.TryGetValue(line.Node, out var seen) || line.At > seen.At || (line.At == seen.At && line.Number > seen.Number)));
            }

            Task<LogsResource> ReadAsync(string lines) =>
                context.GetAsync<LogsResource>(pathOf(context), [.. filters, ("limit", lines)]);
        });
    }

    /// <summary>Names the nodes that did not answer, and returns the exit code.</summary>
    public static int TellOfSilent(CommandContext context, IReadOnlyList<string> nodes)
    {
        if (nodes.Count == 0) return ExitCode.Done;

        context.Tell($"{string.Join(", ", nodes)} did not answer, so the list is incomplete.");
        return ExitCode.Failed;
    }

    private static int TellOfGaps(CommandContext context, LogsResource logs)
    {
        if (logs.CompleteSince is { } time) context.Tell($"Lines before {Format.Time(time)} may be missing: each node keeps only its newest ones.");
        if (logs.OutdatedNodes is { } outdated)
            context.Tell($"The release of {string.Join(", ", outdated)} cannot search by trace or task, so the list is incomplete. Search with --text.");
        TellOfSilent(context, logs.SilentNodes);
        return MissingNodesOf(logs).Any() ? ExitCode.Failed : ExitCode.Done;
    }

    private static IEnumerable<string> MissingNodesOf(LogsResource logs) => logs.SilentNodes.Concat(logs.OutdatedNodes ?? []);

    /// <summary>An age stays as it is, since the node's clock counts. After midnight, "23:50" is the time of the day before.</summary>
    internal static (string Name, string? Value)[] ReadTimes(string? since, string? until, DateTimeOffset now, TimeZoneInfo zone)
    {
        var daysBack = IsTimeOfDay(since) && Read(since!, now) > now ? 1 : 0;
        return [("since", Write(since)), ("until", Write(until))];

        DateTimeOffset Read(string text, DateTimeOffset day) => PlainTime.Read(text, day, zone, looksBack: true);

        string? Write(string? text)
        {
            if (string.IsNullOrEmpty(text) || IsAge(text)) return text;

            var earlier = IsTimeOfDay(text) ? Read(text, now.AddDays(-daysBack)) : Read(text, now);
            return (daysBack > 0 && earlier < Read(since!, now.AddDays(-1)) ? Read(text, now) : earlier).ToString("O");
        }

        static bool IsAge(string text) => !text.Contains(':') && Duration.TryParse(text, out _);
        static bool IsTimeOfDay(string? text) => text is [>= '0' and <= '9', ..] && !text.Contains('-') && !IsAge(text);
    }

    private static void Write(CommandContext context, IEnumerable<LogLineResource> lines)
    {
        foreach (var line in lines)
            context.Out.WriteLine(SafeText.Of($"{Format.Time(line.At)}  {line.Node}  {line.Level,-11}  {line.Source[(line.Source.LastIndexOf('.') + 1)..]}: {line.Text}"));
    }
}
