using AgentNet.Gateway.Connections;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>Sends the OAuth requests of one connection. An address that an MCP server has named must not lead into the node's private network.</summary>
internal sealed class OAuthHttp(string name, ConnectionOptions settings, PrivateNetworkGuard guard)
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private static readonly HttpClient Trusted = CreateClient(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(5) });

    /// <summary>The section of the settings, for advice.</summary>
    public string Section { get; } = $"{ConnectionOptions.Section}:{name}";

    /// <exception cref="HttpRequestException">The address is not allowed, or does not answer.</exception>
    public async Task<T> SendAsync<T>(string? address, Func<HttpClient, Uri, Task<T>> send)
    {
        var url = Require(address);
        using var guarded = OAuthSettings.IsDiscovered(settings) && url.IdnHost != settings.Url!.IdnHost ? CreateClient(guard.CreateHandler()) : null;
        try
        {
            return await send(guarded ?? Trusted, url);
        }
        catch (OperationCanceledException)
        {
            throw Fail($"{url.Host} has not answered in time");
        }
        catch (HttpRequestException failure)
        {
            // Without the inner exception, which would read as an outage of the MCP server.
            throw Fail(failure.InnerException is AgentNetException refusal ? refusal.Message : failure.Message);
        }
    }

    public Uri Require(string? address) => Uri.TryCreate(address, UriKind.Absolute, out var url) && OAuthSettings.IsEncrypted(url)
        ? url
        : throw Fail(string.IsNullOrEmpty(address) ? "its metadata lacks an endpoint" : $"its address '{OAuthError.Clean(address)}' does not use HTTPS");

    public HttpRequestException Fail(string reason, string? advice = null) =>
        new($"The OAuth provider of '{name}' has failed: {reason.TrimEnd('.')}. {advice ?? $"If that lasts, check {Section}."}");

    // All people share a client, so it keeps no cookies. A redirect would pass on secrets.
    private static HttpClient CreateClient(SocketsHttpHandler handler)
    {
        handler.UseCookies = false;
        handler.AllowAutoRedirect = false;
        return new HttpClient(handler) { Timeout = RequestTimeout, MaxResponseContentBufferSize = 1 << 20 };
    }
}
