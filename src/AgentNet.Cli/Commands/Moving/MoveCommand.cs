using System.CommandLine;
using System.Diagnostics;
using AgentNet.Cli.Output;
using AgentNet.Storage;
using AgentNet.Storage.Moving;

namespace AgentNet.Cli.Commands.Moving;

internal static class MoveCommand
{
    private const string Example = "postgresql://shop@db/shop";

    public static CliCommand Create()
    {
        var from = CreatePlace("--from", "The data folder or the address of PostgreSQL that has the store; by default that of the settings");
        var to = CreatePlace(
            "--to", "The data folder or the address of PostgreSQL that gets it; by default that of the settings. Put a password in PGPASSWORD");
        var fromSchema = new Option<string?>("--from-schema") { HelpName = "NAME", Description = "The schema, if --from is PostgreSQL" };
        var toSchema = new Option<string?>("--to-schema") { HelpName = "NAME", Description = "The schema, if --to is PostgreSQL" };
        var replace = new Option<bool>("--replace")
        {
            Description = "Delete the store that the target has in PostgreSQL, such as an empty one that a node has created",
        };
        var command = new CliCommand("move", "Moves the store of stopped nodes between SQLite, replicas and PostgreSQL", $"agentnet move --to {Example}")
        {
            from, to, fromSchema, toSchema, replace, CreateAssist(), CreateReopen(),
        };
        command.SetAction(async context =>
        {
            if (context.Get(from) is null && context.Get(to) is null)
                throw new AgentNetException("invalid-request", $"Name the new place with --to, or the old one with --from: agentnet move --to {Example}");

            var source = ReadPlace(context, from, fromSchema);
            var target = ReadPlace(context, to, toSchema);
            var clock = Stopwatch.StartNew();
            MoveResult result = null!;
            await context.CopyAsync(mover => result = mover.Move(source, target), context.Get(replace));
            var seconds = clock.Elapsed.TotalSeconds;
            context.Print(new { result.From, result.To, result.WasDone, result.Rows, result.KeptRows, result.Tables, seconds }, () =>
            {
                context.Out.WriteLine(SafeText.Of(result.WasDone
                    ? $"The store has moved to {result.To} already."
                    : $"Moved {result.Rows} rows to {result.To} in {seconds:0.0} s, and verified them."));
                context.Out.WriteLine(DescribeStart(target, isInSettings: context.Get(to) is null));
                context.Out.WriteLine(SafeText.Of($"Nodes refuse the old copy in {result.From}. Delete it once the new store works and has a backup."));
            });
        });
        return command;
    }

    private static CliCommand CreateAssist()
    {
        var command = new CliCommand("assist", "Runs the replica of a stopped node, so that a move on another machine has a majority", "agentnet move assist");
        command.SetAction(async context =>
        {
            await context.RunAsync(mover => mover.Assist(context.Options));
            context.Print(new { assisted = true }, "Done. The command on the other machine shows the result.");
        });
        return command;
    }

    private static CliCommand CreateReopen()
    {
        var command = new CliCommand(
            "reopen", "Makes the copy that a move has left behind usable again, if the new store is lost", "agentnet move reopen --data .agentnet");
        command.SetAction(async context =>
        {
            var movedTo = "";
            await context.RunAsync(mover => movedTo = mover.Reopen(context.Options));
            context.Print(
                new { movedTo },
                $"Reopened, as it was at the move. Never start a node on {SafeText.Of(movedTo)} again: both clusters would do the same work.");
        });
        return command;
    }

    private static Option<string?> CreatePlace(string name, string description) => new(name) { HelpName = "PLACE", Description = description };

    private static AgentNetOptions ReadPlace(CommandContext context, Option<string?> option, Option<string?> schemaOption)
    {
        var (place, schema) = (context.Get(option), context.Get(schemaOption));

        // A mistyped address must not become the name of a folder, which would show its password.
        var isAddress = place is not null && !Directory.Exists(place) && (place.AsSpan().ContainsAny('=', '@') || place.Contains("://"));
        if (schema is not null && !isAddress)
        {
            throw new AgentNetException(
                "invalid-request",
                $"{schemaOption.Name} needs an address of PostgreSQL in {option.Name}. For that of the settings, set AgentNet:DatabaseSchema.");
        }

        if (place is null) return context.Options;
        if (place.Trim() is "" or AgentNetOptions.ReplicatedDatabase)
            throw new AgentNetException("invalid-request", $"{option.Name} takes a data folder, also for replicas, or an address such as {Example}.");
        if (!isAddress) return new AgentNetOptions { DataFolder = place };

        try
        {
            new Database(new AgentNetOptions { Database = place }).Dispose();
            return new AgentNetOptions { Database = place, DatabaseSchema = schema };
        }
        catch (AgentNetException)
        {
            // The reason may quote the password.
            throw new AgentNetException(
                "invalid-request",
                $"{option.Name} is neither a folder that exists nor an address of PostgreSQL, such as {Example} or \"Host=db;Database=shop;Username=shop\".");
        }
    }

    private static string DescribeStart(AgentNetOptions target, bool isInSettings) => target switch
    {
        { IsReplicated: true } => "Start all nodes, the others with empty data folders. This one gives them a copy.",
        _ when isInSettings => "Start the nodes with these settings.",
        { Database: null } => $"Start a node with AgentNet:DataFolder={Shell.QuotePath(Path.GetFullPath(target.DataFolder))}, "
            + "and without AgentNet:Database unless it is to be a replica.",
        { DatabaseSchema: { } schema } => $"Set AgentNet:Database to that database and AgentNet:DatabaseSchema to {schema}, and start the nodes.",
        _ => "Set AgentNet:Database to that database, and start the nodes.",
    };
}
