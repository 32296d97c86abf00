using System.Diagnostics;

namespace Support;

/// <summary>What a program has printed by its end.</summary>
internal sealed record ProcessResult(int ExitCode, string Output, string Errors)
{
    public static ProcessResult Run(string program, params IEnumerable<string> arguments) => RunAsync(program, arguments).GetAwaiter().GetResult();

    public static Task<ProcessResult> RunAsync(string program, params IEnumerable<string> arguments) => RunAsync(new ProcessStartInfo(program, arguments));

    /// <summary>Reads both streams at once, since a program stops when one of its pipes is full.</summary>
    public static async Task<ProcessResult> RunAsync(ProcessStartInfo start)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        var printed = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()).ConfigureAwait(false);
        await process.WaitForExitAsync().ConfigureAwait(false);
        return new ProcessResult(process.ExitCode, printed[0], printed[1]);
    }
}
