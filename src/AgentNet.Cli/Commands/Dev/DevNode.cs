using System.Diagnostics;
using System.Text;
using AgentNet.Cli.Client;

namespace AgentNet.Cli.Commands.Dev;

/// <summary>Runs a node in its own process, and starts it again when it dies.</summary>
internal sealed class DevNode(string name, Uri url, string dataFolder, string[] arguments)
{
    public const string MemberOption = "--member";

    // Long enough to watch the other nodes take over.
    private static readonly TimeSpan PauseAfterKill = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public string Name => name;

    public Uri Url => url;

    public string LogFile { get; } = Path.Combine(dataFolder, "logs", $"{name}.log");

    /// <summary>Runs the node until it is stopped, has left the network, or cannot start. Returns the last exit code.</summary>
    public async Task<int> KeepRunningAsync(Action<string> tell, CancellationToken stop)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(LogFile)!);
        await using var log = TextWriter.Synchronized(new StreamWriter(LogFile) { AutoFlush = true });
        while (true)
        {
            var exitCode = await RunAsync(log, stop);
            if (stop.IsCancellationRequested || exitCode == ExitCode.Usage) return exitCode;
            if (exitCode == ExitCode.Done)
            {
                tell($"{name} has left.");
                return exitCode;
            }

            var pause = exitCode == AgentNetHosting.DownedExitCode ? TimeSpan.Zero : PauseAfterKill;
            tell(pause == TimeSpan.Zero
                ? $"{name} was removed from the cluster, since the others could not reach it. It restarts now."
                : $"{name} ended with exit code {exitCode}, and restarts in {pause.TotalSeconds} s.");
            await Task.Delay(pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCancellationRequested) return ExitCode.Done;
        }
    }

    public async Task WaitUntilReadyAsync(CancellationToken stop)
    {
        using var client = CommandNodes.Connect(dataFolder, url.OriginalString);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                if ((await NodeHealth.GetAsync(client, stop)).IsReady) return;
            }
            catch (AgentNetHttpException)
            {
                // The node does not listen yet.
            }

            await Task.Delay(PollInterval, stop);
        }
    }

    private async Task<int> RunAsync(TextWriter log, CancellationToken stop)
    {
        string[] command = ["dev", MemberOption, "--data", dataFolder, .. arguments, "--set", $"AgentNet:Name={name}", "--set", $"urls={url.OriginalString}"];

        // This program runs either as "dotnet AgentNet.Cli.dll" or as an executable.
        var isDotnet = Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet";
        using var process = new Process
        {
            StartInfo = new ProcessStartInfo(Environment.ProcessPath!, isDotnet ? [typeof(DevNode).Assembly.Location, .. command] : command)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                StandardOutputEncoding = Encoding.UTF8,
                StandardErrorEncoding = Encoding.UTF8,
            },
        };
        process.OutputDataReceived += (_, line) => log.WriteLine(line.Data);
        process.ErrorDataReceived += (_, line) => log.WriteLine(line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();

        await using var onStop = stop.Register(process.StandardInput.Close);
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode;
    }
}
