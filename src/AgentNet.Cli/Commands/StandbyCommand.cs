using System.CommandLine;
using System.Data.Common;
using System.Diagnostics;
using AgentNet.Storage;
using AgentNet.Storage.Standby;

namespace AgentNet.Cli.Commands;

internal static class StandbyCommand
{
    public static CliCommand Create()
    {
        var maxLag = CreateDuration("--max-lag", "Exit with 1 if the standby is further behind than this", "5s");
        var command = new CliCommand("standby", "Shows how far the standby in a second region is behind", "agentnet standby --max-lag 3s")
        {
            maxLag, CreateEnable(), CreateDisable(), CreateTakeOver(),
        };
        SetAction(command, (context, standby) =>
        {
            var status = standby.GetStatus(GetDuration(context, maxLag, least: TimeSpan.FromSeconds(1)));
            context.Print(status, () => context.PrintTable(["SERVER", "SLOT", "LEASE", "BEHIND", "COMPLETE UNTIL"], [ToRow(status)]));
            if (status.Problem is { } problem) throw new CommandException(ExitCode.Failed, problem.Code, problem.Message);
        });
        return command;
    }

    private static CliCommand CreateEnable()
    {
        var slot = new Argument<string>("SLOT") { Description = "The replication slot of PostgreSQL that the standby uses" };
        var lease = CreateDuration("--lease", "How long nodes work without the standby, and a take-over waits for them: 10s to 1h", "1m");
        var command = new CliCommand(
            "enable", "Allows a take-over: from now on, nodes stop if they lose the standby", "agentnet standby enable east --lease 30s") { slot, lease };
        SetAction(command, (context, standby) =>
        {
            var duration = GetDuration(context, lease, StandbyManager.MinLease);
            standby.Enable(context.Get(slot), duration);
            context.Print(
                new { slot = context.Get(slot), leaseMs = duration.TotalMilliseconds },
                $"Enabled. All nodes stop if the standby confirms nothing for {duration.TotalSeconds} s. Monitor it with: agentnet standby");
        });
        return command;
    }

    private static CliCommand CreateDisable()
    {
        var force = new Option<bool>("--force") { Description = "Do not wait for the other region. If it works too, now or later, there are two clusters" };
        var command = new CliCommand("disable", "Removes the lease, so that nodes work without the standby", "agentnet standby disable") { force };
        SetAction(command, (context, standby) =>
        {
            standby.Disable(context.Get(force));
            context.Print(new { disabled = true }, "Disabled. The other region must not take over until you run: agentnet standby enable SLOT");
        });
        return command;
    }

    private static CliCommand CreateTakeOver()
    {
        var force = new Option<bool>("--force") { Description = "Take over from a region that still works, and lose what it accepts until its lease ends" };
        var command = new CliCommand(
            "take-over", "Promotes the standby, and starts its nodes once those of the other region have stopped", "agentnet standby take-over") { force };
        SetAction(command, (context, standby) =>
        {
            var clock = Stopwatch.StartNew();
            var completeUntil = standby.TakeOver(
                context.Get(force), wait => context.Tell($"Promoted. Waiting {wait.TotalSeconds:0} s, until all nodes of the other region have stopped."));
            context.Print(
                new { completeUntil, seconds = clock.Elapsed.TotalSeconds },
                $"Took over in {clock.Elapsed.TotalSeconds:0} s, with all writes until {Format.Time(completeUntil)}. See the nodes start: agentnet cluster");
        });
        return command;
    }

    private static void SetAction(CliCommand command, Action<CommandContext, StandbyManager> run) => command.SetAction(context =>
    {
        try
        {
            using var database = new Database(context.Options);
            run(context, new StandbyManager(database, context.CancellationToken));
        }
        catch (DbException failure)
        {
            var advice = failure.SqlState == StandbyStore.RightIsMissing
                ? "Grant that right, or name a superuser in AgentNet:Database."
                : "Check the server in AgentNet:Database, and repeat the command.";
            throw new CommandException(ExitCode.Failed, "store-unavailable", $"PostgreSQL: {failure.Message.TrimEnd('.')}. {advice}");
        }
    });

    private static Option<string> CreateDuration(string name, string description, string byDefault) =>
        new(name) { HelpName = "DURATION", Description = description, DefaultValueFactory = _ => byDefault };

    private static TimeSpan GetDuration(CommandContext context, Option<string> option, TimeSpan least) =>
        Duration.TryParse(context.Get(option)!, out var duration) && duration >= least && duration <= StandbyManager.MaxLease
            ? duration
            : throw new AgentNetException(
                "invalid-request", $"{option.Name} takes {least.TotalSeconds}s to {StandbyManager.MaxLease.TotalHours}h, not '{context.Get(option)}'.");

    private static string?[] ToRow(StandbyStatus status)
    {
        var behind = status is { LagMs: null, LagBytes: { } bytes } ? Format.Size(bytes) : Format.Duration(status.LagMs);
        return [status.Server, status.Slot, Format.Duration(status.LeaseMs), behind, Format.Time(status.CompleteUntil)];
    }
}
