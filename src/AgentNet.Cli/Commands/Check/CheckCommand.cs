using System.CommandLine;
using System.Text.Json;
using AgentNet.Node.Updates;
using Spectre.Console;

namespace AgentNet.Cli.Commands.Check;

internal static class CheckCommand
{
    public static CliCommand Create()
    {
        var program = new Argument<string[]>("PROGRAM")
        {
            Description = "After --: the command that starts the new build, with the settings of the live cluster", Arity = ArgumentArity.OneOrMore,
        };
        var command = new CliCommand(
            "check",
            "Replays open tasks and threads with a new build, changes nothing, and tells which would go on, be rebuilt or be held",
            "agentnet check -- dotnet publish/Shop.dll") { program };
        command.SetAction(async context =>
        {
            // They would be ignored, and the program would check another store than the one that is named.
            if (GlobalOptions.All.FirstOrDefault(option => option != GlobalOptions.Json && context.Typed.GetResult(option) is { Implicit: false }) is { } given)
            {
                throw new AgentNetException(
                    "invalid-request", $"{given.Name} has no effect here: the program reads the store with its own settings. Give them to it after --.");
            }

            var report = await RunAsync(context, new CheckedProgram(context.Get(program), context.Tell));
            context.Print(JsonSerializer.SerializeToElement(report, CheckMessage.Json), () => CheckOutput.Print(context, report));
            return report.ExitCode;
        });
        return command;
    }

    private static Task<CheckReport> RunAsync(CommandContext context, CheckedProgram program)
    {
        if (!context.IsWatched) return program.RunAsync(_ => { }, context.CancellationToken);

        return context.Error.Progress()
            .AutoClear(true)
            .Columns(new TaskDescriptionColumn { Alignment = Justify.Left }, new ProgressBarColumn(), new PercentageColumn(), new ElapsedTimeColumn())
            .StartAsync(bars =>
            {
                var bar = bars.AddTask("Starting the program").IsIndeterminate();
                return program.RunAsync(progress => Show(progress, bar), context.CancellationToken);
            });
    }

    private static void Show(CheckMessage progress, ProgressTask bar)
    {
        bar.Description = progress.Total == 0 ? "Reading the store" : $"Checked {progress.Done:N0} of {progress.Total:N0}";
        bar.IsIndeterminate = progress.Total == 0;
        bar.MaxValue = Math.Max(1, progress.Total);
        bar.Value = progress.Done;
    }
}
