using System.Diagnostics;
using System.Globalization;
using AgentNet;
using AgentNet.Agents;
using AgentNet.Registry;
using AgentNet.Tests.Tasks;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>
/// Runs a cluster with ten agents for each node under load. Then it kills a tenth of the nodes, among them the coordinator's and a relay, or freezes the
/// coordinator's node. There are three processes: one with the victims, this one with the clients, and one with the rest.
/// </summary>
internal static class BusyNodes
{
    private const string Joined = "joined ";
    private const int AgentsPerNode = 10;
    private const int AgentsAtOnce = 50;
    private const int MaxClients = 14;
    private const int PeriodsOfWork = 3;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(5);

    public static async Task MeasureAsync(string folder, int count, string? postgres, bool freezes)
    {
        var clock = Stopwatch.StartNew();
        var (oldest, dying) = freezes ? (1, 1) : (2, Math.Max(count / 10, 2));
        var own = (count - dying + 1) / 2;
        BenchmarkNode.SetClusterSize(count);
        using var victims = StartHost(folder, postgres);
        using var rest = StartHost(folder, postgres);
        try
        {
            var seed = await AddAsync(victims, seed: "", running: 0, oldest);
            var nodes = await BenchmarkNode.JoinAsync(folder, postgres, seed, oldest, own, Configure);
            await AddAsync(victims, seed, oldest + own, dying - oldest);
            await AddAsync(rest, seed, dying + own, count - dying - own);
            Console.WriteLine($"{count} nodes are one cluster after {clock.Elapsed.TotalSeconds:0} s.");
            await AddAgentsAsync(nodes[0], count * AgentsPerNode);

            var load = new ClientLoad(nodes.TakeLast(MaxClients));
            Console.WriteLine($"{ClientLoad.Header} | events at the median node  at a relay");
            for (var period = 0; period < PeriodsOfWork; period++) await PrintPeriodAsync("before", load, nodes);
            if (!BenchmarkNode.HaveMembers(nodes, count)) throw new InvalidOperationException("The cluster has lost nodes. Try fewer on this machine.");

            if (freezes) await Process.Start("kill", ["-STOP", $"{victims.Id}"]).WaitForExitAsync();
            else victims.Kill();
            Console.WriteLine(freezes ? "Froze the coordinator's node." : $"Killed {dying} nodes.");
            var removal = PrintRemovalAsync(nodes, count - dying).WaitAsync(RecoveryTimeout);
            while (!removal.IsCompleted) await PrintPeriodAsync("with the fault", load, nodes);
            await removal;
            for (var period = 0; period < PeriodsOfWork; period++) await PrintPeriodAsync("after", load, nodes);
            Console.WriteLine(await load.StopAsync().WaitAsync(RecoveryTimeout));
        }
        finally
        {
            victims.Kill();
            rest.Kill();
        }
    }

    /// <summary>Starts nodes for each line of the input, and answers with the address of the seed.</summary>
    public static async Task HostAsync(string folder, string? postgres)
    {
        while ((await Console.In.ReadLineAsync())?.Split(' ') is [var seed, .. var rest])
        {
            var (running, count) = (int.Parse(rest[0], CultureInfo.InvariantCulture), int.Parse(rest[1], CultureInfo.InvariantCulture));
            if (seed == "") seed = BenchmarkNode.AddressOf((await BenchmarkNode.StartNetworkAsync(folder, postgres, count, Configure))[0]);
            else await BenchmarkNode.JoinAsync(folder, postgres, seed, running, count, Configure);
            Console.WriteLine(Joined + seed);
        }
    }

    private static Process StartHost(string folder, string? postgres) => Process.Start(
        new ProcessStartInfo(Environment.ProcessPath!, postgres is null ? ["host", folder] : ["host", folder, postgres])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true,
        })!;

    private static async Task<string> AddAsync(Process host, string seed, int running, int count)
    {
        await host.StandardInput.WriteLineAsync($"{seed} {running} {count}");

        // Akka.NET writes its own lines there while a node stops.
        return await host.StandardOutput.ReadLineAsync() is { } line && line.StartsWith(Joined, StringComparison.Ordinal)
            ? line[Joined.Length..]
            : throw new InvalidOperationException($"The nodes after the first {running} could not join.");
    }

    /// <summary>Adds busy agents to those of the pools that have grown with the cluster, until there are so many in all.</summary>
    private static async Task AddAgentsAsync(WebApplication node, int count)
    {
        var (clock, registry) = (Stopwatch.StartNew(), node.Services.GetRequiredService<AgentRegistry>());
        var others = registry.View.Agents.Count(agent => agent.Name != "busy");
        for (var wanted = others; wanted < count;)
        {
            wanted = Math.Min(wanted + AgentsAtOnce, count);
            await node.Services.GetRequiredService<AgentClient>().ScaleAsync("busy", wanted - others);
            for (var step = Stopwatch.StartNew(); registry.View.Agents.Count() < wanted; await Task.Delay(500))
                if (step.Elapsed > RecoveryTimeout) throw new TimeoutException($"The first {wanted} agents have not started.");
            Console.Error.WriteLine($"{wanted} agents have started");
        }

        Console.WriteLine($"{count} agents run after {clock.Elapsed.TotalSeconds:0} s.");
    }

    private static async Task PrintRemovalAsync(List<WebApplication> nodes, int left)
    {
        var clock = Stopwatch.StartNew();
        while (!nodes.Exists(node => BenchmarkNode.ClusterOf(node).State.Members.Count(member => member.Status == MemberStatus.Up) == left))
            await Task.Delay(100);
        var decided = clock.Elapsed;
        while (!BenchmarkNode.HaveMembers(nodes, left)) await Task.Delay(100);
        Console.WriteLine($"The removal was decided after {decided.TotalSeconds:0.0} s, and gossip had completed it after {clock.Elapsed.TotalSeconds:0.0} s.");
    }

    private static async Task PrintPeriodAsync(string period, ClientLoad load, List<WebApplication> nodes)
    {
        var before = nodes.ConvertAll(Received);
        await Task.Delay(Period);
        var events = nodes.Zip(before, (node, earlier) => Received(node) - earlier).Order().ToList();
        Console.WriteLine($"{load.TakeFigures(period).PadRight(ClientLoad.Header.Length)} | {events[events.Count / 2],25} {events[^1],11}");

        static long Received(WebApplication node) => EventCounter.Read(node.Services.GetRequiredService<ActorSystem>());
    }

    private static void Configure(AgentNetBuilder net) => EventCounter.AddTo(net.AddAgent<BusyAgent>());
}
