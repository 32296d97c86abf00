using AgentNet.Cli.Output;
using AgentNet.Storage.Moving;
using Microsoft.Extensions.Logging;
using Spectre.Console;

namespace AgentNet.Cli.Commands.Moving;

/// <summary>Runs a <see cref="StoreMover"/>, and shows what it does.</summary>
internal static class MoveOutput
{
    /// <summary>Shows progress bars in a terminal.</summary>
    public static Task CopyAsync(this CommandContext context, Action<StoreMover> copy, bool replaces = false)
    {
        if (!context.IsWatched) return context.RunAsync(copy, replaces);

        return context.Error.Progress()
            .AutoClear(true)
            .Columns(new TaskDescriptionColumn { Alignment = Justify.Left }, new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
            .StartAsync(bars =>
            {
                var shown = new ProgressTask?[2];
                return context.RunAsync(copy, replaces, progress =>
                {
                    var description = progress.IsVerifying ? "Verifying" : "Copying";
                    var bar = shown[progress.IsVerifying ? 1 : 0] ??= bars.AddTask($"{description} {progress.TotalRows} rows", maxValue: progress.TotalRows);

                    // An update for each row would slow the copy.
                    if (Math.Abs(progress.Rows - bar.Value) * 1000 >= bar.MaxValue || progress.Rows == progress.TotalRows) bar.Value = progress.Rows;
                });
            });
    }

    public static async Task RunAsync(this CommandContext context, Action<StoreMover> work, bool replaces = false, Action<MoveProgress>? report = null)
    {
        try
        {
            var mover = new StoreMover(report ?? (_ => { }), context.CancellationToken) { Replaces = replaces, Log = new Notices(context) };
            await Task.Run(() => work(mover));
        }
        catch (AgentNetException failure) when (failure.Code == "copy-failed")
        {
            throw new CommandException(ExitCode.Failed, failure.Code, failure.Message);
        }
    }

    /// <summary>Prints what a replica logs, such as the others that it waits for.</summary>
    private sealed class Notices(CommandContext context) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information && !context.WantsJson;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) context.Error.WriteLine(SafeText.Of(formatter(state, exception)));
        }
    }
}
