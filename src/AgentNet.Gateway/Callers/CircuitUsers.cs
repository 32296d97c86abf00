using System.Security.Claims;
using AgentNet.Common.Tenants;
using AgentNet.Tasks.Callers;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server.Circuits;

namespace AgentNet.Gateway.Callers;

/// <summary>Gives the events of a Blazor circuit its authentication state and its services, which those of the connection may not be.</summary>
internal sealed class CircuitUsers(RequestUsers users, IServiceProvider services) : CircuitHandler, IDisposable
{
    private readonly WebUser _user = new(users, RequestUser.Current?.User, services);
    private AuthenticationStateProvider? _provider;

    /// <summary>The application's own provider may need JavaScript, and so the connection. For that reason it is never awaited here.</summary>
    public override Task OnConnectionUpAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        // Earlier programs do not expect another reader of their provider.
        if (_provider is not null || !(users.AreDefault || services.GetRequiredService<CallerOptions>().IsChosen)) return Task.CompletedTask;

        _provider = services.GetRequiredService<AuthenticationStateProvider>();
        _provider.AuthenticationStateChanged += Follow;
        _user.Follow(ReadAsync(_provider.GetAuthenticationStateAsync));
        return Task.CompletedTask;
    }

    public override Func<CircuitInboundActivityContext, Task> CreateInboundActivityHandler(Func<CircuitInboundActivityContext, Task> next) =>
        async activity =>
        {
            RequestUser.Current = _user;
            await next(activity);
        };

    public void Dispose()
    {
        _provider?.AuthenticationStateChanged -= Follow;
        _user.Dispose();
    }

    private static async Task<ClaimsPrincipal?> ReadAsync(Func<Task<AuthenticationState>> read) => (await read().ConfigureAwait(false)).User;

    private void Follow(Task<AuthenticationState> state) => _user.Follow(ReadAsync(() => state));
}
