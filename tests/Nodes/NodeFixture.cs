using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;

namespace Support;

/// <summary>A node in this process, with a data folder of its own. A fixture derives from it and only builds the host.</summary>
public abstract class NodeFixture : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private IHost? _host;

    public string DataFolder => _folder.Path;

    public IServiceProvider Services => _host!.Services;

    /// <summary>The address of a node that serves HTTP.</summary>
    public string Url => ((WebApplication)_host!).Urls.First();

    /// <summary>Returns when the node is ready.</summary>
    public virtual async Task InitializeAsync()
    {
        _host = Build();
        await _host.StartNodeAsync();
        await _host.UntilReadyAsync();
    }

    /// <summary>Stops the node, and starts a new one on its data.</summary>
    public async Task RestartAsync()
    {
        await StopAsync();
        await InitializeAsync();
    }

    public virtual async Task DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }

    /// <summary>Builds the host from a builder that <see cref="TestHost"/> has created for <see cref="DataFolder"/>.</summary>
    protected abstract IHost Build();

    private async Task StopAsync()
    {
        if (_host is null) return;

        await _host.StopAsync();
        await ((IAsyncDisposable)_host).DisposeAsync();
        _host = null;
    }
}
