using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ClusterTests.Nodes;

/// <summary>Starts the programs that a cluster consists of.</summary>
internal static class Programs
{
    /// <summary>The command `agentnet`, in the folder in which it was built.</summary>
    public static string Tool { get; } = Path.GetFullPath(
        $"../../AgentNet.Cli/{new DirectoryInfo(AppContext.BaseDirectory).Name}/AgentNet.Cli.dll", AppContext.BaseDirectory);

    /// <summary>Starts a program whose output is appended to a file. Its standard input stays open as long as this process runs.</summary>
    public static Process Start(string log, params IEnumerable<string> command)
    {
        // The shell opens the file, and is then replaced by the program.
        var start = new ProcessStartInfo("sh", ["-c", "exec \"$@\" >> \"$0\" 2>&1", log, .. command]) { RedirectStandardInput = true };
        return Process.Start(start)!;
    }

    /// <summary>Sends a signal to a process, or to a whole process group if the number is negative.</summary>
    [DllImport("libc", EntryPoint = "kill")]
    public static extern int Send(int process, Signal signal);
}
