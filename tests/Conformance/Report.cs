using System.Collections.Concurrent;
using System.Diagnostics;

namespace Conformance;

/// <summary>Prints for each rule whether it is met.</summary>
internal sealed class Report
{
    private readonly ConcurrentDictionary<string, Task> _packages = [];
    private int _passed;
    private int _failed;

    public async Task CheckAsync(string rule, Func<Task> check)
    {
        try
        {
            await check();
            Tell($"passed  {rule}");
        }
        catch (Exception broken)
        {
            Tell($"FAILED  {rule}: {broken.Message}");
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
            if (IsVerdict(line)) Tell(line);
            else more.Add(line);
        }

        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
            Tell($"FAILED  {program} {string.Join(' ', arguments)}: exit code {process.ExitCode}\n{await errors}{string.Join('\n', more)}");
        return process.ExitCode == 0;
    }

    /// <summary>Prints the totals, and returns the exit code.</summary>
    public int End()
    {
        Console.WriteLine($"{_passed} passed, {_failed} failed");
        return _failed == 0 ? 0 : 1;
    }

    private static string PathOf(string folder) => Path.Combine(AppContext.BaseDirectory, folder);

    private static bool IsVerdict(string line) => line.StartsWith("passed ", StringComparison.Ordinal) || line.StartsWith("FAILED ", StringComparison.Ordinal);

    private void Tell(string line)
    {
        if (line.StartsWith("passed ", StringComparison.Ordinal)) Interlocked.Increment(ref _passed);
        if (line.StartsWith("FAILED ", StringComparison.Ordinal)) Interlocked.Increment(ref _failed);
        Console.WriteLine(line);
    }
}
