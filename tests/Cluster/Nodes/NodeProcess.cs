using System.Diagnostics;
using Support;

namespace ClusterTests.Nodes;

/// <summary>A node with its name, ports and settings. Its process may be restarted with the same ones.</summary>
internal sealed class NodeProcess(string name, string host, string log, IReadOnlyList<string> settings) : IDisposable
{
    private Process? _process;

    public static string ThisBuild { get; } = typeof(NodeProcess).Assembly.Location;

    public string Name => name;

    /// <summary>The file with the output of all its processes.</summary>
    public string Log => log;

    /// <summary>The address at which other nodes reach it.</summary>
    public string Host => host;

    public HttpClient Http { get; } = new(new NodeHandler())
    {
        BaseAddress = new Uri($"http://127.0.0.1:{Ports.Take()}"),
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>The assembly that the next process runs.</summary>
    public string Build { get; set; } = ThisBuild;

    /// <summary>Additional settings for the next process, such as other agents. Empty for the usual program.</summary>
    public IReadOnlyList<string> Program { get; set; } = [];

    /// <summary>The words before the command, such as those that run it in a network namespace.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Whether the node was ready when it was last checked. It stays true when the process ends, so that clients notice that by themselves.</summary>
    public bool IsReady { get; private set; }

    /// <summary>The exit code of the last process.</summary>
    public int ExitCode => _process!.ExitCode;

    /// <summary>The id of the last process.</summary>
    public int ProcessId => _process!.Id;

    /// <summary>Returns the resources that the last process uses.</summary>
    public Task<Footprint> GetFootprintAsync() => Footprint.OfAsync(_process!.Id, Http);

    public void Start()
    {
        IsReady = false;
        _process?.Dispose();
        _process = Programs.Start(log, [.. Launcher, "dotnet", Build, "node", "--urls", $"{Http.BaseAddress}", .. settings, .. Program]);
    }

    public async Task<bool> CheckReadyAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        using var answer = await Http.GetAsync("/health/ready", limit.Token);
        return IsReady = answer.IsSuccessStatusCode;
    }

    /// <summary>Kills the process at once, so that it cannot inform the other nodes.</summary>
    public void Kill()
    {
        if (!IsRunning) return;
        Send(Signal.Kill);
        _process!.WaitForExit();
    }

    /// <summary>Stops the node. It leaves the cluster, and then ends.</summary>
    public void Stop() => Send(Signal.Terminate);

    /// <summary>Suspends the process in the middle of its work.</summary>
    public void Freeze() => Send(Signal.Stop);

    public void Thaw() => Send(Signal.Continue);

    public void Dispose()
    {
        Kill();
        _process?.Dispose();
        Http.Dispose();
    }

    private void Send(Signal signal)
    {
        if (IsRunning) Programs.Send(_process!.Id, signal);
    }
}
