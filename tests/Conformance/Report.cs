using System.Collections.Concurrent;
using System.Diagnostics;

namespace Conformance;

/// <summary>Prints for each rule whether it is met.</summary>
internal sealed class Report
{
    private readonly ConcurrentDictionary<string, Task> _packages = [];
    private readonly Tally _tally = new();

    public async Task CheckAsync(string rule, Func<Task> check)
    {
        try
        {
            await check();
            _tally.Report(isPassed: true, rule);
        }
        catch (Exception broken)
        {
            _tally.Report(isPassed: false, $"{rule}: {broken.Message}");
        }
    }

    /// <summary>Installs the packages of a folder while other rules are checked.</summary>
    public Task InstallAsync(string folder) => _packages.GetOrAdd(folder, _ => RunAsync(folder, "npm", "ci", "--silent", "--no-audit", "--no-fund"));

    /// <summary>Runs every script of a folder with the packages that it needs. The scripts also print a line for each rule.</summary>
    public async Task RunJavaScriptAsync(string folder, string url)
    {
        await InstallAsync(folder);
        foreach (var script in Directory.GetFiles(PathOf(folder), "*.mjs").Order()) await RunAsync(folder, "node", script, url);
    }

    /// <summary>Runs a program in a folder of this project. Returns whether it succeeded.</summary>
    public async Task<bool> RunAsync(string folder, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = PathOf(folder), RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var more = new List<string>();
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.Split(' ', 2) is [("passed" or "FAILED") and var verdict, var rule]) _tally.Report(verdict == "passed", rule.TrimStart());
            else more.Add(line);
        }

        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
            _tally.Report(isPassed: false, $"{program} {string.Join(' ', arguments)}: exit code {process.ExitCode}\n{await errors}{string.Join('\n', more)}");
        return process.ExitCode == 0;
    }

    /// <summary>Prints the totals, and returns the exit code.</summary>
    public int End() => _tally.End();

    private static string PathOf(string folder) => Path.Combine(AppContext.BaseDirectory, folder);
}
