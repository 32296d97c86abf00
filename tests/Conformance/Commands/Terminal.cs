using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Conformance.Commands;

/// <summary>A shell in a folder where `agentnet dev --nodes 3` runs.</summary>
internal sealed partial class Terminal : IAsyncDisposable
{
    private const string End = "exit code ";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("agentnet-commands-");
    private readonly Process _shell;

    private Terminal() => _shell = Process.Start(new ProcessStartInfo("bash")
    {
        WorkingDirectory = _folder.FullName,
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;

    public static async Task<Terminal> StartAsync()
    {
        var terminal = new Terminal();
        await terminal.RunAsync($$"""
            exec 2>&1
            agentnet() { dotnet '{{Path.Combine(AppContext.BaseDirectory, "AgentNet.Cli.dll")}}' "$@"; }
            dotnet '{{Path.Combine(AppContext.BaseDirectory, "AgentNet.Cli.dll")}}' dev --nodes 3 --verbose \
              --set AgentNet:Defaults={{TestDefaults.Release}} --set AgentNet:PrivateHosts:0=localhost > dev.log &
            dev=$!
            until grep -q 'See what happens' dev.log || ! kill -0 $dev; do sleep 0.1; done
            api=$(grep -om1 'http://localhost:[0-9]*' dev.log)
            """);
        return terminal;
    }

    /// <summary>Repeats a command until it prints these lines, since other nodes hear of a change a moment later. "..." stands for any text.</summary>
    public async Task TypeAsync(string command, IReadOnlyList<string> expected)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var printed = await RunAsync(command);
            var missing = expected.FirstOrDefault(line => !printed.Exists(PatternOf(line).IsMatch));
            if (missing is null && (printed[^1] == $"{End}0" || expected.Any(line => line.StartsWith(End, StringComparison.Ordinal)))) return;
            if (Stopwatch.GetElapsedTime(started) > Patience) throw new InvalidOperationException($"'{command}' does not print '{missing}', but:\n{string.Join('\n', printed)}");
            await Task.Delay(200);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await RunAsync("kill $dev; wait $dev");
        _shell.StandardInput.Close();
        await _shell.WaitForExitAsync();
        _shell.Dispose();
        _folder.Delete(recursive: true);
    }

    /// <summary>The lines that a command prints, and its exit code as the last one.</summary>
    private async Task<List<string>> RunAsync(string command)
    {
        await _shell.StandardInput.WriteLineAsync($"{command}\necho \"\n{End}$?\"");
        var printed = new List<string>();
        while (printed is not [.., var last] || !last.StartsWith(End, StringComparison.Ordinal))
            printed.Add(await _shell.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException($"The shell has ended: {command}"));
        return printed;
    }

    /// <summary>Columns may be wider or narrower.</summary>
    private static Regex PatternOf(string line) =>
        new($@"^\s*{Blanks().Replace(Regex.Escape(line.Trim()).Replace(@"\.\.\.", ".*"), @"\s+")}\s*$");

    [GeneratedRegex(@"(\\ )+")]
    private static partial Regex Blanks();
}
