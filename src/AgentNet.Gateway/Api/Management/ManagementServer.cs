using AgentNet.Common;
using AgentNet.Gateway.Api.Telemetry;
using Akka.Actor;
using Akka.Cluster;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Cluster.Bootstrap.ContactPoint;
using Akka.Management.Dsl;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Newtonsoft.Json;

namespace AgentNet.Gateway.Api.Management;

/// <summary>
/// Serves what probes and other nodes need without signing in, at <see cref="AgentNetOptions.ManagementPort"/>. It is a separate server,
/// so that nothing else can ever be reached there.
/// </summary>
internal sealed class ManagementServer(
    [OfNode] ActorSystem system, AgentNetOptions options, HealthCheckService health, ReadinessFilter readiness, MetricsEndpoint metrics)
    : IHostedService, IAsyncDisposable
{
    private WebApplication? _app;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.ManagementPort is not { } port) return;

        // Without a search by Akka.Management, only probes call this server. They may run on any machine.
        var address = options.UsesBootstrap ? $"{new UriBuilder("http", options.Host, port)}" : $"http://*:{port}";
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls(address);
        builder.Services.AddRoutingCore().AddSingleton(health).AddSingleton(readiness).AddSingleton<IHostLifetime, NoSignals>();

        _app = builder.Build();
        _app.MapHealth();
        metrics.Map(_app);
        _app.MapGet("/bootstrap/seed-nodes", http => http.Response.WriteAsync(JsonConvert.SerializeObject(FindSeeds()), http.RequestAborted));
        try
        {
            await _app.StartAsync(cancellationToken);
        }
        catch (IOException taken)
        {
            throw new AgentNetException("port-taken", $"The management port cannot be opened at {address}: {taken.Message}", taken);
        }

        if (!options.UsesBootstrap) return;

        var bootstrap = ClusterBootstrap.Get(system);
        bootstrap.Routes(ManagementRouteProviderSettings.Create(new Uri(address), readOnly: true));
        await bootstrap.Start();
    }

    public Task StopAsync(CancellationToken cancellationToken) => _app?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    public ValueTask DisposeAsync() => _app?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Returns members that other nodes can join. There are none before this node is a member, and while it leaves.</summary>
    private HttpBootstrapJsonProtocol.SeedNodes FindSeeds()
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var state = cluster.State;
        var seeds = cluster.SelfMember.Status is MemberStatus.Joining or MemberStatus.Up
            ? state.Members.Except(state.Unreachable).Where(member => member.Status is MemberStatus.Joining or MemberStatus.Up)
            : [];
        return new HttpBootstrapJsonProtocol.SeedNodes(
            cluster.SelfAddress,
            [.. seeds.Take(5).Select(member => new HttpBootstrapJsonProtocol.ClusterMember(member.Address, member.UniqueAddress.Uid, member.Status, member.Roles))]);
    }

    /// <summary>Ignores signals of the operating system, since the main host handles them.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
