using System.Collections.Concurrent;
using AgentNet.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Origins;

/// <summary>A network with a <see cref="Starter"/> and a <see cref="Probe"/>, and another one that works for it through an uplink.</summary>
internal sealed class OriginNetwork : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();

    public ConcurrentDictionary<string, Arrival> Arrivals { get; } = [];

    public WebApplication Home { get; private set; } = null!;

    public WebApplication Far { get; private set; } = null!;

    public static async Task<OriginNetwork> StartAsync(string defaults)
    {
        var network = new OriginNetwork();
        await network.StartHomeAsync(defaults);
        network.Far = await GatewayNode.StartAsync(
            network._folder["far"],
            net => net.AddAgent("far", "far-probe", (string text, TaskContext context) => Probe.NoteAsync(network.Arrivals, text, context)),
            ("AgentNet:Defaults", defaults), ("AgentNet:Uplink:Url", network.Home.Urls.First()), ("AgentNet:Uplink:Name", "factory"),
            ("AgentNet:Uplink:Offer:0", "far-probe"), ("AgentNet:Uplink:Tags:0", "region:eu"));
        await Wait.UntilAsync(() => network.Get<AgentRegistry>().View.Offering("far-probe").Any());
        return network;
    }

    public T Get<T>()
        where T : notnull => Home.Services.GetRequiredService<T>();

    public async ValueTask DisposeAsync()
    {
        foreach (var node in (WebApplication[])[Far, Home])
        {
            await node.StopAsync();
            await node.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task StartHomeAsync(string defaults)
    {
        var builder = TestHost.CreateWebBuilder(
            _folder["home"],
            ("AgentNet:Defaults", defaults), ("AgentNet:Region", "eu"), ("AgentNet:Triggers:probe:Signal", "probe"),
            ("AgentNet:Triggers:probe:Capability", "probe"), ("AgentNet:Caps:requests:For", "person"), ("AgentNet:Caps:requests:Tasks", "1"),
            ("AgentNet:Caps:requests:Per", "month"), ("AgentNet:Caps:requests:Only:0", "capped"));
        builder.UseProfile();
        builder.Services.AddSingleton(Arrivals).AddDbContext<OutboxDb>(db => db.UseSqlite($"Data Source={_folder["outbox.db"]};Pooling=false"));
        builder.AddAgentNet(net => net.AddAgent<Starter>().AddAgent<Probe>().AddOutbox<OutboxDb>());
        Home = builder.Build();
        Home.MapAgentNet();
        await using (var scope = Home.Services.CreateAsyncScope()) await scope.ServiceProvider.GetRequiredService<OutboxDb>().Database.EnsureCreatedAsync();
        await Home.StartNodeAsync();
        await Home.UntilReadyAsync();
    }
}
