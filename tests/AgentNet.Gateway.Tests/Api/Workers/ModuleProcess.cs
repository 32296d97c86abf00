using System.Collections.Concurrent;
using System.Diagnostics;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>A worker in Python or JavaScript that a test starts, stops, freezes and kills.</summary>
internal sealed class ModuleProcess : IDisposable
{
    private static readonly string Agents = RepositoryRoot.Find("tests/AgentNet.Gateway.Tests/Api/Workers");

    private readonly ConcurrentQueue<string?> _lines = new();
    private readonly Process _process;

    /// <param name="script">The name of a script beside this file, without its extension.</param>
    /// <param name="folder">Where it notes its effects.</param>
    public ModuleProcess(string language, string script, string url, string folder, params string[] arguments)
    {
        var (program, file) = language == "python" ? ("python3", $"{script}.py") : ("node", $"{script}.mjs");
        _process = Process.Start(new ProcessStartInfo(program, [Path.Combine(Agents, file), .. arguments])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["AGENTNET_URL"] = url,
                ["AGENTNET_KEY"] = "full",
                ["PYTHONPATH"] = RepositoryRoot.Find("src/workers"),
                ["PYTHONDONTWRITEBYTECODE"] = "1",
                ["PYTHONUNBUFFERED"] = "1",
            },
        })!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Output => string.Join('\n', _lines);

    public bool HasExited => _process.HasExited;

    /// <param name="signal">Such as TERM, KILL or STOP.</param>
    public async Task SignalAsync(string signal)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{signal} {_process.Id}"]);
        await kill.WaitForExitAsync();
    }

    public Task UntilPrintedAsync(string text) => Wait.UntilAsync(() => Output, output => output.Contains(text, StringComparison.Ordinal));

    public Task UntilExitedAsync() => Wait.UntilAsync(() => (HasExited, Output), process => process.HasExited);

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
