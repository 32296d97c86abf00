using System.CommandLine;
using System.Diagnostics;
using AgentNet.Cli.Commands.Moving;
using AgentNet.Cli.Output;
using AgentNet.Storage;

namespace AgentNet.Cli.Commands;

internal static class RestoreCommand
{
    public static CliCommand Create()
    {
        var backup = new Argument<string>("FILE") { Description = "The file that `agentnet backup` has written" };
        var command = new CliCommand(
            "restore",
            "Restores a backup of any kind to a data folder or database without a store",
            "agentnet restore backups/agentnet-20260101-030000.backup --data restored") { backup };
        command.SetAction(async context =>
        {
            var (database, clock) = (new Database(context.Options), Stopwatch.StartNew());
            await context.CopyAsync(mover => StoreBackup.Restore(context.Get(backup), database, mover));
            var seconds = clock.Elapsed.TotalSeconds;
            var next = context.Options.IsReplicated
                ? "Start all nodes, and this one gives the others a copy."
                : $"Start a node on it, for example: agentnet dev{(database.IsPostgres ? "" : $" --data {Shell.QuotePath(context.Options.DataFolder)}")}";
            context.Print(new { path = database.IsPostgres ? null : database.Path, seconds }, $"Restored in {seconds:0.0} s. {next}");
        });
        return command;
    }
}
