using System.Diagnostics;
using System.Globalization;
using AgentNet;
using AgentNet.Tests.Tasks;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>
/// Runs a network under load, and kills a tenth of its nodes, among them the coordinator's and a relay. There are three processes: one with the nodes
/// that die, this one with the clients, and one with the rest.
/// </summary>
internal static class BusyNodes
{
    private const string Joined = "joined ";
    private const int OldestVictims = 2;
    private const int PeriodsOfWork = 3;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(5);

    public static async Task MeasureAsync(string folder, int count)
    {
        var clock = Stopwatch.StartNew();
        var dying = Math.Max(count / 10, OldestVictims);
        var own = (count - dying + 1) / 2;
        using var victims = StartHost(folder);
        using var rest = StartHost(folder);
        try
        {
            var seed = await AddAsync(victims, seed: "", running: 0, OldestVictims);
            var nodes = await BenchmarkNode.JoinAsync(folder, postgres: null, seed, OldestVictims, own, Configure);
            await AddAsync(victims, seed, OldestVictims + own, dying - OldestVictims);
            await AddAsync(rest, seed, dying + own, count - dying - own);
            Console.WriteLine($"{count} nodes are one network after {clock.Elapsed.TotalSeconds:0} s. {own} of them have a client.");

            var load = new ClientLoad(nodes);
            for (var period = 0; period < PeriodsOfWork; period++) await PrintPeriodAsync(load, nodes);
            if (!BenchmarkNode.HaveMembers(nodes, count)) throw new InvalidOperationException("The network has lost nodes. Try fewer on this machine.");

            victims.Kill();
            Console.WriteLine($"Killed {dying} nodes.");
            for (clock.Restart(); !BenchmarkNode.HaveMembers(nodes, count - dying); await PrintPeriodAsync(load, nodes))
                if (clock.Elapsed > RecoveryTimeout) throw new TimeoutException($"The other {count - dying} nodes are not one network.");

            Console.WriteLine($"The other {count - dying} nodes are one network.");
            for (var period = 0; period < PeriodsOfWork; period++) await PrintPeriodAsync(load, nodes);
            Console.WriteLine(await load.StopAsync().WaitAsync(RecoveryTimeout));
        }
        finally
        {
            victims.Kill();
            rest.Kill();
        }
    }

    /// <summary>Starts nodes for each line of the input, and answers with the address of the seed.</summary>
    public static async Task<int> HostAsync(string folder)
    {
        while ((await Console.In.ReadLineAsync())?.Split(' ') is [var seed, .. var rest])
        {
            var (running, count) = (int.Parse(rest[0], CultureInfo.InvariantCulture), int.Parse(rest[1], CultureInfo.InvariantCulture));
            if (seed == "") seed = BenchmarkNode.AddressOf((await BenchmarkNode.StartNetworkAsync(folder, postgres: null, count, Configure))[0]);
            else await BenchmarkNode.JoinAsync(folder, postgres: null, seed, running, count, Configure);
            Console.WriteLine(Joined + seed);
        }

        return 0;
    }

    private static Process StartHost(string folder) =>
        Process.Start(new ProcessStartInfo(Environment.ProcessPath!, ["host", folder]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;

    private static async Task<string> AddAsync(Process host, string seed, int running, int count)
    {
        await host.StandardInput.WriteLineAsync($"{seed} {running} {count}");

        // Akka.NET writes its own lines there while a node stops.
        return await host.StandardOutput.ReadLineAsync() is { } line && line.StartsWith(Joined, StringComparison.Ordinal)
            ? line[Joined.Length..]
            : throw new InvalidOperationException($"The nodes after the first {running} could not join.");
    }

    private static async Task PrintPeriodAsync(ClientLoad load, List<WebApplication> nodes)
    {
        var before = nodes.ConvertAll(Received);
        await Task.Delay(Period);
        var events = nodes.Zip(before, (node, earlier) => Received(node) - earlier).Order().ToList();
        Console.WriteLine($"{load.TakeFigures()}; events received: {events[events.Count / 2]} by the median node, at most {events[^1]}");

        static long Received(WebApplication node) => EventCounter.Read(node.Services.GetRequiredService<ActorSystem>());
    }

    private static void Configure(AgentNetBuilder net)
    {
        net.AddAgent<BusyAgent>();
        ManyNodes.UseLargeNetwork(net);
        EventCounter.AddTo(net);
    }
}
