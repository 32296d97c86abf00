using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Storage;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Tests.Joining;

/// <summary>tests/Kubernetes does the same with PostgreSQL and Akka.Management.</summary>
public sealed class CopyProbeTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly LogLines _log = new();
    private readonly List<IHost> _nodes = [];

    [Fact]
    public async Task A_node_on_a_copy_of_the_store_exits_before_it_joins()
    {
        var live = await StartAsync("live");
        await live.UntilReadyAsync();
        using (var original = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={live.Services.GetRequiredService<Database>().Path};Pooling=false"))
        using (var copy = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={CopyOf(original.DataSource)};Pooling=false"))
        {
            await original.OpenAsync();
            original.BackupDatabase(copy);
        }

        var network = Cluster.Get(live.Services.GetRequiredService<ActorSystem>());
        var node = await StartAsync("copy", ("AgentNet:Seeds:0", $"{network.SelfAddress.Host}:{network.SelfAddress.Port}"));

        await Wait.UntilAsync(() => node.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        _log.Text.ShouldContain("which may be a copy of it");
        _log.Text.ShouldNotContain("copy has joined");
        network.State.Members.ShouldHaveSingleItem();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(node => node.StopAsync()));
        foreach (var node in _nodes) node.Dispose();
    }

    public void Dispose() => _folder.Dispose();

    private string CopyOf(string store) => Path.Combine(Directory.CreateDirectory(_folder["copy"]).FullName, Path.GetFileName(store));

    private async Task<IHost> StartAsync(string name, params (string, string)[] settings)
    {
        var builder = TestHost.CreateBuilder(_folder[name], [("AgentNet:Name", name), .. settings]);
        builder.Logging.AddProvider(_log);
        builder.AddAgentNet();
        _nodes.Add(builder.Build());
        await _nodes[^1].StartNodeAsync();
        return _nodes[^1];
    }
}
