using System.CommandLine;
using System.Globalization;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Schedules;
using AgentNet.Messages;
using AgentNet.Orchestration.Schedules;
using AgentNet.Tasks;

namespace AgentNet.Cli.Commands;

/// <summary>Creates, lists and changes schedules, which submit tasks at certain times.</summary>
internal static class ScheduleCommand
{
    private const string Path = "/v1/schedules";
    private const int TimesToShow = 5;

    // The others concern a single task.
    private static readonly string[] TaskOptions = ["--agent", "--priority", "--timeout", "--retries", "--strategy", "--budget", "--only"];

    public static CliCommand Create()
    {
        var command = new CliCommand("schedule", "Lists what runs at certain times, with the next time and how the last one ended", "agentnet schedule")
        {
            CreateAdd(),
            CreateNext(),
            CreateRun(),
            CreateChange("pause", "Skips all due times of a schedule until it is resumed"),
            CreateChange("resume", "Continues a paused schedule with its next due time"),
            CreateRemove(),
        };
        command.SetAction(async context =>
        {
            var schedules = await context.GetAllAsync();
            context.Print(schedules, () => context.PrintTable(
                ["SCHEDULE", "NEXT", "TIMES", Column.Optional("ZONE"), Column.Optional("CAPABILITY"), "LAST", "STATE"],
                schedules.Select(schedule => new[]
                {
                    schedule.Name, schedule.Next.Count == 0 ? "" : Show(schedule.Next[0]), schedule.Cron, schedule.Zone, schedule.Capability, DescribeLast(schedule), Format.Word(schedule.State),
                })));

            // No task exists that could show the reason.
            foreach (var refused in schedules.Where(schedule => schedule is { LastState: null, Problem: not null }))
                context.Tell($"The task of {refused.Name} was not accepted: {refused.Problem!.Message}");
        });
        return command;
    }

    private static CliCommand CreateAdd()
    {
        var name = CreateName();
        var times = new Argument<string>("TIMES") { Description = "A cron expression in quotes, with minute, hour, day, month and weekday, or an interval such as \"every 10m\"" };
        var task = new TaskArguments();
        var zone = CreateZone();
        var missed = new Option<MissedPolicy>("--missed") { HelpName = "POLICY", Description = "After an outage of more than a minute: once (one task makes up for all missed times), all or none" };
        var overlap = new Option<OverlapPolicy>("--overlap") { HelpName = "POLICY", Description = "While the last task still runs: skip the next one, let it wait, or allow both" };
        var command = new CliCommand("add", "Submits a task at certain times. Changes the schedule if there is one of this name", "agentnet schedule add morning-report \"0 7 * * MON-FRI\" --zone Europe/Berlin report topic=sales")
        {
            name, times, zone, missed, overlap,
        };
        command.Add(task.All.Where(symbol => symbol is Argument || TaskOptions.Contains(symbol.Name)));
        command.SetAction(async context =>
        {
            // Finds mistakes before a node is asked for the schema of the input.
            var parsed = ScheduleTimes.Parse(context.Get(times), context.Get(zone) ?? "");
            var body = new ScheduleBody(parsed.Text, await task.ReadAsync(context) with { Id = null },
                context.Get(zone), context.Get(missed), context.Get(overlap));
            Print(context, await context.SendAsync<ScheduleResource>(HttpMethod.Put, $"{Path}/{context.GetId(name)}", body));
            if (parsed.Warning is { } warning) context.Tell(warning);
            if (context.Get(zone) is null && !parsed.IsInterval) context.Tell("Its times are in UTC. For those of a place, add --zone Europe/Berlin.");
        });
        return command;
    }

    private static CliCommand CreateNext()
    {
        var name = new Argument<string>("SCHEDULE") { Description = "The name of a schedule, or an expression in quotes" };
        var zone = CreateZone();
        var command = new CliCommand("next", "Prints the next five times of a schedule or an expression", "agentnet schedule next \"0 7 * * MON-FRI\" --zone Europe/Berlin") { name, zone };
        command.SetAction(async context =>
        {
            var isExpression = context.Get(name).Contains(' ') || context.Get(name).StartsWith('@');
            var parsed = isExpression ? ScheduleTimes.Parse(context.Get(name), context.Get(zone) ?? "").RefuseAmbiguity() : null;
            var stored = isExpression ? null : await context.GetAsync<ScheduleResource>($"{Path}/{context.GetId(name)}");
            var next = stored?.Next ?? [.. parsed!.FindAllAfter(DateTimeOffset.UtcNow).Take(TimesToShow)];
            if ((parsed?.Warning ?? stored?.Warning) is { } warning) context.Tell(warning);
            context.Print(next, () =>
            {
                foreach (var time in next) context.Out.WriteLine($"{Show(time)} {time:zzz}");
            });
        });
        return command;
    }

    private static CliCommand CreateRun()
    {
        var name = CreateName();
        var command = new CliCommand("run", "Submits the task of a schedule now, and prints its id", "agentnet schedule run morning-report") { name };
        command.SetAction(async context =>
        {
            var submitted = await context.PostAsync<SubmittedTask>($"{Path}/{context.GetId(name)}/run", new RunScheduleBody($"{context.Get(name)}-{Guid.CreateVersion7():n}"));
            context.Print(submitted, submitted.Id);
        });
        return command;
    }

    private static CliCommand CreateChange(string change, string description)
    {
        var name = CreateName();
        var command = new CliCommand(change, description, $"agentnet schedule {change} morning-report") { name };
        command.SetAction(async context => Print(context, await context.PostAsync<ScheduleResource>($"{Path}/{context.GetId(name)}/{change}")));
        return command;
    }

    private static CliCommand CreateRemove()
    {
        var name = CreateName();
        var command = new CliCommand("remove", "Removes a schedule. Its tasks continue", "agentnet schedule remove morning-report") { name };
        command.SetAction(async context => context.Print(await context.SendAsync<ScheduleResource>(HttpMethod.Delete, $"{Path}/{context.GetId(name)}"), "Removed."));
        return command;
    }

    private static Argument<string> CreateName() => new("NAME") { Description = "The name of the schedule" };

    private static Option<string?> CreateZone() => new("--zone") { HelpName = "ZONE", Description = "The time zone of the expression, such as Europe/Berlin (default UTC)" };

    private static async Task<List<ScheduleResource>> GetAllAsync(this CommandContext context)
    {
        var (all, token) = (new List<ScheduleResource>(), (string?)null);
        do
        {
            var page = await context.GetAsync<SchedulePageResource>(Path, ("pageToken", token));
            all.AddRange(page.Schedules);
            token = page.NextPageToken;
        }
        while (token is not null);
        return all;
    }

    private static void Print(CommandContext context, ScheduleResource schedule) => context.Print(schedule, () => context.PrintFields(
    [
        ("schedule", schedule.Name),
        ("state", Format.Word(schedule.State)),
        ("times", $"{schedule.Cron} ({schedule.Zone})"),
        ("next", schedule.Next.Count == 0 ? null : Show(schedule.Next[0])),
        ("overlap", schedule.Overlap switch
        {
            OverlapPolicy.Skip => "skip: while the last task still runs, no other one starts",
            OverlapPolicy.Wait => "wait: the next task starts when the last one has ended",
            _ => "allow: tasks start even if the last one still runs",
        }),
        ("missed", schedule.Missed switch
        {
            MissedPolicy.Once => "once: after an outage, one task makes up for all missed times",
            MissedPolicy.All when schedule.Overlap == OverlapPolicy.Allow => "all: after an outage, each missed time gets its task",
            MissedPolicy.All => "all: after an outage, each missed time gets its task, one after the other",
            _ => "none: times that were missed in an outage get no task",
        }),
    ]));

    internal static string DescribeLast(ScheduleResource schedule)
    {
        if (schedule.LastState is not { } state) return schedule.Problem?.Code ?? (schedule.LastAt is { } at ? Show(at) : "");

        // LastAt is not the time of the last task if that was started by hand, or if due times were skipped while it ran.
        if (FindDueTime(schedule) is not { } due) return TaskStateName.Of(state);
        return $"{TaskStateName.Of(state)}, {Show(due)}{(schedule.LastAt > due ? $"; skipped {Show(schedule.LastAt.Value)}" : "")}";
    }

    /// <summary>Reads the due time from the id of the last task. A task that was started by hand has none.</summary>
    private static DateTimeOffset? FindDueTime(ScheduleResource schedule) =>
        DateTimeOffset.TryParseExact(
            schedule.LastTask?.Split('-')[^1], "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var due)
            ? TimeZones.Convert(due.ToUnixTimeMilliseconds(), schedule.Zone)
            : null;

    // In the time zone of the schedule, unlike other times.
    private static string Show(DateTimeOffset time) => time.ToString(time.Second == 0 ? "ddd yyyy-MM-dd HH:mm" : "ddd yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
}
