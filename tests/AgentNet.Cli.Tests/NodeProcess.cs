using System.Diagnostics;

namespace AgentNet.Cli.Tests;

/// <summary>Runs `agentnet` in its own process.</summary>
internal sealed class NodeProcess : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Process _process;

    public NodeProcess(params string[] command)
        : this(CommandOf(command))
    {
    }

    private NodeProcess(ProcessStartInfo start) => _process = Process.Start(start)!;

    /// <summary>Starts a node that can be found automatically only by others with the same home folder.</summary>
    public static NodeProcess OfUser(string home, params string[] command)
    {
        var start = CommandOf(command);
        start.Environment["XDG_DATA_HOME"] = home;
        return new NodeProcess(start);
    }

    public async Task<string> ReadLineAsync() => await _process.StandardOutput.ReadLineAsync().WaitAsync(Patience) ?? throw new InvalidOperationException("It has ended.");

    /// <summary>Stops the process with SIGTERM, as systemd and Kubernetes do.</summary>
    public async Task<int> StopAsync()
    {
        using (var kill = Process.Start("kill", [$"{_process.Id}"])) await kill.WaitForExitAsync();
        return await WaitForExitAsync();
    }

    public async Task KillAsync()
    {
        _process.Kill();
        await WaitForExitAsync();
    }

    private static ProcessStartInfo CommandOf(string[] command) => new("dotnet", [typeof(CommandLine).Assembly.Location, .. command])
    {
        RedirectStandardOutput = true,

        // Beside other tests, a node can be silent for seconds, and would be removed from its cluster.
        Environment = { ["akka__cluster__failure-detector__acceptable-heartbeat-pause"] = "10s" },
    };

    private async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Patience);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill();
        _process.Dispose();
    }
}
