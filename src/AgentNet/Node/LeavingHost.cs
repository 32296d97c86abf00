using AgentNet.Common;

namespace AgentNet.Node;

/// <summary>
/// Makes the node leave its network if the host fails to start after it. The host would not stop it, and would dispose the services of attempts
/// that have begun meanwhile.
/// </summary>
internal sealed class LeavingHost(IHost inner) : IHost, IAsyncDisposable
{
    private ActorSystem? _node;

    public IServiceProvider Services => inner.Services;

    /// <summary>Wraps the host, since it tells no service that its start has failed.</summary>
    public static void Register(IServiceCollection services)
    {
        if (services.LastOrDefault(service => service.ServiceType == typeof(IHost)) is not { ImplementationFactory: { } create } plain) return;

        services.Remove(plain);
        services.AddSingleton<IHost>(provider => new LeavingHost((IHost)create(provider)));
        services.AddAkkaSetup((akka, provider) => akka.AddStartup((system, _) =>
        {
            if (provider.GetService<IHost>() is LeavingHost host) host._node = system;
        }));
    }

    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            await inner.StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (_node is not null)
        {
            Task leaving = CoordinatedShutdown.Get(_node).Run(CoordinatedShutdown.ClrExitReason.Instance);
            await leaving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    public Task StopAsync(CancellationToken cancellationToken = default) => inner.StopAsync(cancellationToken);

    public void Dispose() => inner.Dispose();

    public ValueTask DisposeAsync()
    {
        if (inner is IAsyncDisposable disposable) return disposable.DisposeAsync();

        inner.Dispose();
        return default;
    }
}
