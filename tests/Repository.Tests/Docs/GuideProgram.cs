using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using AgentNet.Gateway;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>The program of a guide: one process at a time on one data folder, and all that these processes have printed.</summary>
internal sealed class GuideProgram(string folder) : IAsyncDisposable
{
    private const int LogLinesToShow = 40;
    private const int KilledExitCode = 137;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly ConcurrentQueue<string> _printed = new();
    private readonly ConcurrentQueue<string> _logged = new();
    private readonly HttpClient _http = new();
    private Process? _process;

    public string Log => string.Join('\n', _logged.TakeLast(LogLinesToShow));

    /// <summary>Replaces the running process. Returns when the new one is a node that is ready, has ended without an error, or has killed itself.</summary>
    public async Task StartAsync(string sample, IEnumerable<string> arguments)
    {
        await KillAsync();
        string[] all =
        [
            Terminal.SampleOf(sample), .. arguments, "--urls=http://127.0.0.1:0", "--AgentNet:DataFolder=.", Terminal.LaunchEnvironment,

            // This leaves the standard output to the program's own lines.
            "--Logging:Console:LogToStandardErrorThreshold=Trace",
        ];
        var start = new ProcessStartInfo("dotnet", all) { WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true };
        var process = _process = Process.Start(start)!;
        process.OutputDataReceived += (_, line) => Add(_printed, line.Data);
        process.ErrorDataReceived += (_, line) => Add(_logged, line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();

        await Wait.UntilAsync(async () => (IsDone: process.HasExited || await IsReadyAsync(process.Id), Log), state => state.IsDone, Timeout);
        if (!process.HasExited) return;

        await process.WaitForExitAsync();
        process.ExitCode.ShouldBeOneOf([0, KilledExitCode], Log);
    }

    public async Task KillAsync()
    {
        using var process = _process;
        _process = null;
        if (process is null) return;

        process.Kill();
        await process.WaitForExitAsync();
    }

    /// <summary>Waits until the processes have printed these lines first. Further lines are an error only at the end of the page.</summary>
    public async Task ExpectAsync(IReadOnlyList<string> shown, bool isAll = false)
    {
        var printed = await Wait.UntilAsync(
            () => Task.FromResult(_printed.ToList()), lines => lines.Count >= shown.Count || _process is not { HasExited: false }, Timeout);

        var hasCount = isAll ? printed.Count == shown.Count : printed.Count >= shown.Count;
        (hasCount && shown.Index().All(line => ShownLine.Matches(line.Item, printed[line.Index])))
            .ShouldBeTrue($"The page shows:\n{string.Join('\n', shown)}\nThe program prints:\n{string.Join('\n', printed)}\nIts log ends with:\n{Log}");
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _http.Dispose();
    }

    private static void Add(ConcurrentQueue<string> lines, string? line)
    {
        if (!string.IsNullOrWhiteSpace(line)) lines.Enqueue(line);
    }

    private async Task<bool> IsReadyAsync(int processId)
    {
        // Polling less often leaves the processor to the node that starts.
        await Task.Delay(100);
        if (NodeFile.FindRunning(folder).FirstOrDefault(node => node.ProcessId == processId) is not { } found) return false;

        using var response = await _http.GetAsync(new Uri(found.Url, "health/ready"));
        return response.StatusCode != HttpStatusCode.ServiceUnavailable;
    }
}
