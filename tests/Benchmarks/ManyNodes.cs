using System.Diagnostics;
using AgentNet.Messages;

namespace Benchmarks;

/// <summary>
/// Measures a network of many nodes. Up to 50 share a process, so each takes less memory than it would alone. A process cannot have many more: a node
/// has two connections with each other node.
/// </summary>
internal static class ManyNodes
{
    private const int NodesPerProcess = 50;

    public static async Task MeasureAsync(string folder, int count)
    {
        var clock = Stopwatch.StartNew();
        BenchmarkNode.SetClusterSize(count);
        var nodes = await BenchmarkNode.StartNetworkAsync(folder, postgres: null, Math.Min(count, NodesPerProcess));
        var others = new List<Process>();
        try
        {
            for (var running = nodes.Count; running < count; running += NodesPerProcess)
            {
                string[] arguments = ["join", folder, BenchmarkNode.AddressOf(nodes[0]), $"{running}", $"{Math.Min(count - running, NodesPerProcess)}"];
                others.Add(Process.Start(new ProcessStartInfo(Environment.ProcessPath!, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!);
                if (await others[^1].StandardOutput.ReadLineAsync() != "joined") throw new InvalidOperationException($"The nodes after the first {running} could not join.");
            }

            await Growth.PrintAsync(nodes[^1], folder, clock.Elapsed, () => new TaskRequest { Capability = "echo" }, others);
            if (!BenchmarkNode.HaveMembers(nodes, count)) throw new InvalidOperationException("The network has lost nodes meanwhile, so these figures do not count.");
        }
        finally
        {
            foreach (var other in others) other.Kill();
        }
    }

    /// <summary>Runs more nodes, until the process that measures them ends.</summary>
    public static async Task JoinAsync(string folder, string seed, int running, int count)
    {
        await BenchmarkNode.JoinAsync(folder, postgres: null, seed, running, count, configure: null);
        Console.WriteLine("joined");
        await Console.In.ReadToEndAsync();
    }
}
