using System.Diagnostics;
using AgentNet;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Support;

namespace Benchmarks;

/// <summary>Starts a node with the same settings as an ordinary program.</summary>
internal static class BenchmarkNode
{
    private const int JoinAtOnce = 5;
    private static readonly TimeSpan TimeToJoin = TimeSpan.FromMinutes(2);

    public static async Task<WebApplication> StartAsync(string folder, string? postgres, Action<AgentNetBuilder>? configure = null, params (string Name, string Value)[] settings)
    {
        var app = await BeginAsync(folder, postgres, configure, settings);
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while ((await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(limit.Token)).Status != HealthStatus.Healthy) await Task.Delay(10, limit.Token);
        return app;
    }

    /// <summary>Applies to all nodes that start from now on, also in other processes that this one starts.</summary>
    public static void SetClusterSize(int nodes) => Environment.SetEnvironmentVariable("AgentNet__ClusterSize", $"{nodes}");

    /// <summary>Starts several nodes in this process, one after the other. The first one has the coordinator.</summary>
    public static async Task<IReadOnlyList<WebApplication>> StartNetworkAsync(string folder, string? postgres, int count, Action<AgentNetBuilder>? configure = null)
    {
        var first = await StartAsync(folder, postgres, configure, ("AgentNet:Name", "n1"));
        return [first, .. await JoinAsync(folder, postgres, AddressOf(first), running: 1, count - 1, configure)];
    }

    /// <summary>Adds nodes to a network that has this many running. After every few, it waits until they have joined.</summary>
    public static async Task<List<WebApplication>> JoinAsync(string folder, string? postgres, string seed, int running, int count, Action<AgentNetBuilder>? configure)
    {
        var nodes = new List<WebApplication>();
        for (var number = running + 1; number <= running + count; number++)
        {
            nodes.Add(await BeginAsync(folder, postgres, configure, [("AgentNet:Name", $"n{number}"), ("AgentNet:Seeds:0", seed)]));
            if (number % JoinAtOnce != 0 && nodes.Count < count) continue;

            for (var clock = Stopwatch.StartNew(); !HaveMembers(nodes, number); await Task.Delay(100))
                if (clock.Elapsed > TimeToJoin) throw new TimeoutException($"{number} nodes did not form one network within {TimeToJoin.TotalSeconds} s.");
            if (number >= JoinAtOnce) Console.Error.WriteLine($"{number} nodes have joined");
        }

        return nodes;
    }

    /// <summary>Whether each of these nodes has so many members, and all of them can be reached.</summary>
    public static bool HaveMembers(IEnumerable<WebApplication> nodes, int count) =>
        nodes.Select(node => ClusterOf(node).State).All(state => state.Unreachable.IsEmpty && state.Members.Count(member => member.Status == MemberStatus.Up) == count);

    public static string AddressOf(WebApplication node) => $"{ClusterOf(node).SelfAddress.Host}:{ClusterOf(node).SelfAddress.Port}";

    /// <summary>Starts three nodes in this process, which store everything themselves.</summary>
    public static async Task<IReadOnlyList<WebApplication>> StartReplicasAsync(string folder)
    {
        const int Port = 4053;
        string[] hosts = ["127.0.0.1", "127.0.0.2", "127.0.0.3"];
        var nodes = await Task.WhenAll(hosts.Select(host => Task.Run(() => StartAsync(Directory.CreateDirectory(Path.Combine(folder, host)).FullName, "replicated", settings:
        [
            ("AgentNet:Name", host), ("AgentNet:Host", host), ("AgentNet:Port", $"{Port}"), .. hosts.Select((seed, number) => ($"AgentNet:Seeds:{number}", $"{seed}:{Port}")),
        ]))));
        return [.. nodes.OrderBy(node => ClusterOf(node).State.Leader != ClusterOf(node).SelfAddress)];
    }

    /// <summary>Starts a node, and does not wait until it has joined its network.</summary>
    private static async Task<WebApplication> BeginAsync(string folder, string? postgres, Action<AgentNetBuilder>? configure, (string Name, string Value)[] settings)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["AgentNet:Service"] = "benchmarks",
            ["AgentNet:DataFolder"] = folder,
            ["AgentNet:Database"] = postgres,
        });
        foreach (var (name, value) in settings) builder.Configuration[name] = value;
        builder.Logging.SetMinimumLevel(LogLevel.Error).AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);
        builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.UseTestDefaults().AddAgentNet(net =>
        {
            net.AddAgent<EchoAgent>().AddAgent<LaterAgent>();
            configure?.Invoke(net);
        });

        var app = builder.Build();
        app.MapAgentNet();
        if (builder.Configuration["AgentNet:Service"] == TokenStreams.ChatService) TokenStreams.MapChat(app);
        await app.StartAsync();
        return app;
    }

    public static Cluster ClusterOf(WebApplication node) => Cluster.Get(node.Services.GetRequiredService<ActorSystem>());
}
