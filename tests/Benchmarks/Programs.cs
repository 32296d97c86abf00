using System.Diagnostics;

namespace Benchmarks;

/// <summary>Runs other processes to their end.</summary>
internal static class Programs
{
    /// <summary>Runs this program again, and returns its output.</summary>
    public static Task<string> ReadOwnAsync(params string[] arguments) => ReadAsync(new(Environment.ProcessPath!, arguments));

    /// <summary>Builds and runs stories of tests/Cluster, and prints their figures.</summary>
    public static async Task PrintStoriesAsync(string[] arguments) =>
        Console.WriteLine(await ReadAsync(new("dotnet", ["run", "-c", "Release", "--project", "tests/Cluster", "--", "--figures", "--story", .. arguments])));

    /// <summary>Returns the output of the program, and throws if it fails.</summary>
    public static async Task<string> ReadAsync(ProcessStartInfo program)
    {
        program.RedirectStandardOutput = true;
        using var process = Process.Start(program)!;
        var output = (await process.StandardOutput.ReadToEndAsync()).ReplaceLineEndings("\n").TrimEnd();
        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? output
            : throw new InvalidOperationException($"{program.FileName} {program.ArgumentList[0]} has ended with code {process.ExitCode}:\n{output}");
    }
}
