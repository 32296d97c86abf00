using AgentNet.Gateway.Connections;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Warns at the start if the links for a consent lead to no route. That is no error, since another program may serve them.</summary>
internal sealed class CallbackCheck(OAuthAccounts accounts, IHostApplicationLifetime lifetime, ILogger<CallbackCheck> logger) : IHostedService
{
    /// <summary>The prefixes of MapAgentAccounts. A group of routes or a proxy may add more segments before them.</summary>
    public List<string> Prefixes { get; } = [];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStarted.Register(Check);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void Check()
    {
        foreach (var (name, url) in accounts.RedirectUrls)
        {
            var needed = new Uri(url, "..").AbsolutePath.TrimEnd('/');
            if (Prefixes.Exists(prefix => needed.EndsWith(prefix.Trim('/'), StringComparison.OrdinalIgnoreCase))) continue;

            logger.LogWarning(
                "Users cannot connect their accounts: {Section}:{Name}:RedirectUrl leads to no route of this program. Unless another one serves it, call "
                + "app.MapAgentAccounts(\"{Prefix}\").",
                ConnectionOptions.Section, name, needed);
        }
    }
}
