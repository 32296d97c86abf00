using System.Diagnostics;

namespace Samples.Tests;

internal static class Sample
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory.Replace("Samples.Tests", name), $"{name}.dll");

    /// <summary>Runs a sample to its end, as a newcomer would in an empty folder, and returns the lines it prints.</summary>
    public static async Task<List<string>> RunAsync(string name, params string[] arguments)
    {
        using var folder = new TemporaryFolder();
        return await RunInAsync(folder, name, killAt: null, arguments);
    }

    /// <summary>Runs a sample in a folder, to its end or until it prints a line that begins with this text. Then it is killed.</summary>
    public static async Task<List<string>> RunInAsync(TemporaryFolder folder, string name, string? killAt, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [PathOf(name), .. arguments])
        {
            WorkingDirectory = folder.Path,
            RedirectStandardOutput = true,

            // The machine may be busy, and no other node dies here.
            Environment = { ["akka__cluster__failure-detector__acceptable-heartbeat-pause"] = "10s" },
        };
        using var process = Process.Start(start)!;
        using var patience = new CancellationTokenSource(Patience);
        try
        {
            var lines = new List<string>();
            while (await process.StandardOutput.ReadLineAsync(patience.Token) is { } line)
            {
                if (line.Trim() is { Length: > 0 } text) lines.Add(text);
                if (killAt is not null && line.StartsWith(killAt, StringComparison.Ordinal)) process.Kill();
            }

            await process.WaitForExitAsync(patience.Token);
            if (killAt is null) process.ExitCode.ShouldBe(0, string.Join('\n', lines));
            return lines;
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill();
                await process.WaitForExitAsync();
            }
        }
    }
}
