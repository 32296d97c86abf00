using AgentNet;
using AgentNet.Messages;

namespace Benchmarks;

/// <summary>Doubles a cluster while clients write to threads in all shards, of which half then move.</summary>
internal static class JoiningNodes
{
    private const int Threads = 5000;
    private const int Periods = 6;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    public static async Task MeasureAsync(string folder, int count)
    {
        BenchmarkNode.SetClusterSize(2 * count);
        var nodes = await BenchmarkNode.StartNetworkAsync(folder, postgres: null, count, Configure);
        await Growth.RunAsync(nodes[0], Threads, number => new TaskRequest { Capability = "echo", Agent = $"echo@{number}" });
        var load = new ClientLoad(nodes, Threads);
        Console.WriteLine(ClientLoad.Header);
        await PrintPeriodAsync($"{count} nodes");

        await BenchmarkNode.JoinAsync(folder, postgres: null, BenchmarkNode.AddressOf(nodes[0]), count, count, Configure);
        Console.WriteLine(load.TakeFigures($"{count} more join"));
        for (var period = 1; period <= Periods; period++) await PrintPeriodAsync($"{period * Period.TotalSeconds} s later");
        Console.WriteLine(await load.StopAsync());

        async Task PrintPeriodAsync(string name)
        {
            await Task.Delay(Period);
            Console.WriteLine(load.TakeFigures(name));
        }
    }

    private static void Configure(AgentNetBuilder net) => net.AddAgent<BusyAgent>();
}
