using System.Diagnostics;
using Support;

namespace KubernetesTests;

/// <summary>Runs programs of this machine.</summary>
internal static class Shell
{
    /// <summary>Starts a program whose output is appended to a file.</summary>
    public static Process Start(string log, params IEnumerable<string> command) =>
        Process.Start("sh", ["-c", "exec \"$@\" < /dev/null >> \"$0\" 2>&1", log, .. command]);

    /// <summary>Runs a program and returns its output. Throws if its exit code is not 0.</summary>
    public static async Task<string> RunAsync(params IEnumerable<string> command)
    {
        var (exitCode, output, _) = await TryAsync(command);
        return exitCode == 0 ? output : throw new CheckFailedException($"{string.Join(' ', command)} ended with {exitCode}: {output}");
    }

    public static Task<string> RunScriptAsync(string script) => RunAsync("bash", "-ec", script);

    /// <summary>Errors are a part of the output.</summary>
    public static Task<ProcessResult> TryAsync(params IEnumerable<string> command) =>
        ProcessResult.RunAsync("sh", ["-c", "exec \"$@\" < /dev/null 2>&1", "sh", .. command]);
}
