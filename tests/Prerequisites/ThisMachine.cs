using System.Collections.Concurrent;
using System.ComponentModel;
using System.Net;
using System.Net.Sockets;

namespace Prerequisites;

/// <summary>Finds out which tests can run on this machine.</summary>
internal static class ThisMachine
{
    private static readonly ConcurrentDictionary<Has, bool> Known = [];

    /// <summary>Returns null if the test is to run. With AGENTNET_ALL_TESTS, which .ci/run sets, all tests run, and fail if they lack something.</summary>
    public static string? FindReasonToSkip(Has needs)
    {
        if (Environment.GetEnvironmentVariable("AGENTNET_ALL_TESTS") is { Length: > 0 }) return null;

        var missing = Enum.GetValues<Has>().Where(need => needs.HasFlag(need) && !Known.GetOrAdd(need, Offers)).ToList();
        return missing.Count == 0 ? null : $"This test needs: {string.Join(", ", missing)}.";
    }

    private static bool Offers(Has need)
    {
        try
        {
            return need switch
            {
                Has.Unix => !OperatingSystem.IsWindows(),
                Has.Linux => OperatingSystem.IsLinux(),
                Has.Python => Runs("python3"),
                Has.Node => Runs("node"),
                Has.Curl => Runs("curl"),
                Has.SymbolicLinks => CreatesLink(),
                Has.SecondLoopback => Listens("127.0.0.2"),
                _ => throw new ArgumentOutOfRangeException(nameof(need)),
            };
        }
        catch (Exception lacking) when (lacking is Win32Exception or IOException or UnauthorizedAccessException or SocketException)
        {
            return false;
        }
    }

    // Finding the file is not enough: Windows and macOS have a python3 that only offers to install Python.
    private static bool Runs(string program) => ProcessResult.Run(program, "--version").ExitCode == 0;

    private static bool CreatesLink()
    {
        File.CreateSymbolicLink(Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()), "nowhere").Delete();
        return true;
    }

    private static bool Listens(string address)
    {
        using var listener = new TcpListener(IPAddress.Parse(address), 0);
        listener.Start();
        return true;
    }
}
