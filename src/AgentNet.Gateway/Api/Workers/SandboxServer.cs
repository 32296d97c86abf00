using System.Net;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>
/// Receives the connections that relays pass on from sandboxes. It is a separate server, because the application's own takes each
/// connection from localhost for that of a trusted program.
/// </summary>
internal sealed class SandboxServer(IHttpContextFactory contexts, ILoggerFactory logging) : IDisposable
{
    private readonly Lock _lock = new();
    private KestrelServer? _server;
    private Task<IPEndPoint>? _address;

    /// <summary>Starts the server when the first sandbox needs it, and returns its address.</summary>
    public Task<IPEndPoint> OpenAsync(RequestDelegate serve)
    {
        lock (_lock) return _address is { IsFaulted: false } ? _address : _address = StartAsync(serve);
    }

    public void Dispose() => _server?.Dispose();

    private async Task<IPEndPoint> StartAsync(RequestDelegate serve)
    {
        var options = new KestrelServerOptions();
        ListenOptions? listener = null;
        options.Listen(IPAddress.Loopback, 0, added => (listener = added).Protocols = HttpProtocols.Http1);
        _server = new KestrelServer(Options.Create(options), new SocketTransportFactory(Options.Create(new SocketTransportOptions()), logging), logging);
        await _server.StartAsync(new Application(contexts, serve), CancellationToken.None);
        return listener!.IPEndPoint!;
    }

    private sealed class Application(IHttpContextFactory contexts, RequestDelegate serve) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection contextFeatures) => contexts.Create(contextFeatures);

        public Task ProcessRequestAsync(HttpContext context)
        {
            // The application may redirect plain HTTP, to an address that a sandbox cannot reach.
            context.Request.Scheme = Uri.UriSchemeHttps;
            return serve(context);
        }

        public void DisposeContext(HttpContext context, Exception? exception) => contexts.Dispose(context);
    }
}
