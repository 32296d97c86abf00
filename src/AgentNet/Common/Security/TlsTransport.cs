using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using AgentNet.Common.Security;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Remote.Transport;

namespace AgentNet.Security;

/// <summary>
/// Connects nodes by mutual TLS. Akka.NET's own transport supports that too, but shuts down a healthy node if the node that it
/// connects to dies before they have exchanged certificates.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TlsTransport : Transport
{
    private static readonly TimeSpan TimeToClose = TimeSpan.FromSeconds(2);

    private readonly NodeCertificate _certificate;
    private readonly ICertificateList? _list;
    private readonly ILoggingAdapter _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<Task, TlsAssociation> _open = [];
    private Socket? _server;
    private Address? _self;

    /// <summary>Called by Akka.Remote.</summary>
    public TlsTransport(ActorSystem system, Config config)
    {
        (System, Config, SchemeIdentifier) = (system, config, "ssl.tcp");
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size")!.Value;
        var services = DependencyResolver.For(system).Resolver;
        _certificate = services.GetService<NodeCertificate>();
        _list = services.GetService<AgentNetOptions>() is { UsesStoreDiscovery: true } ? services.GetService<ICertificateList>() : null;
        _log = Logging.GetLogger(system, GetType());
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var host = Config.GetString("hostname");
        var address = IPAddress.TryParse(host, out var literal) ? literal : (await Dns.GetHostAddressesAsync(host))[0];
        _server = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        _server.Bind(new IPEndPoint(address, Config.GetInt("port")));
        _server.Listen();

        var publicHost = Config.GetString("public-hostname", "");
        var publicPort = Config.GetInt("public-port", 0);
        _self = AddressOf(publicHost == "" ? host : publicHost, publicPort == 0 ? ((IPEndPoint)_server.LocalEndPoint!).Port : publicPort);
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        _ = AcceptAsync(_server, listener.Task);
        return (_self, listener);
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        // Connect from the address that this node listens on, so that firewalls and logs recognize it.
        var own = ((IPEndPoint)_server!.LocalEndPoint!).Address;
        var socket = new Socket(own.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(own, 0));
            using var limit = LimitTime();
            await socket.ConnectAsync(remoteAddress.Host, remoteAddress.Port!.Value, limit.Token);
            return await OpenAsync(socket, remoteAddress, (stream, check) => stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = remoteAddress.Host,
                    ClientCertificateContext = _certificate.Shown,
                    RemoteCertificateValidationCallback = check,
                },
                limit.Token), limit.Token);
        }
        catch (Exception failure)
        {
            socket.Dispose();
            throw new InvalidAssociationException($"No connection to {remoteAddress}: {failure.Message}", failure);
        }
    }

    public override async Task<bool> Shutdown()
    {
        await _stop.CancelAsync();
        _server?.Dispose();
        foreach (var association in _open.Values) association.Close();
        await Task.WhenAny(Task.WhenAll(_open.Keys), Task.Delay(TimeToClose));
        return true;
    }

    private async Task AcceptAsync(Socket server, Task<IAssociationEventListener> listening)
    {
        var listener = await listening;
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                _ = AdmitAsync(await server.AcceptAsync(_stop.Token), listener);
            }
            catch (Exception failure) when (!_stop.IsCancellationRequested)
            {
                // For example, too many files are open. Other nodes keep trying to connect.
                _log.Error(failure, "Cannot accept connections at {0}. Trying again in a second.", _self);
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
            catch (Exception)
            {
                // The transport has been shut down.
            }
        }
    }

    private async Task AdmitAsync(Socket socket, IAssociationEventListener listener)
    {
        IPEndPoint? caller = null;
        try
        {
            caller = (IPEndPoint)socket.RemoteEndPoint!;
            var address = AddressOf(caller.Address.ToString(), caller.Port);
            using var limit = LimitTime();
            listener.Notify(new InboundAssociation(await OpenAsync(socket, address, (stream, check) => stream.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = _certificate.Shown,
                    ClientCertificateRequired = true,
                    RemoteCertificateValidationCallback = check,
                },
                limit.Token), limit.Token)));
        }
        catch (Exception failure)
        {
            socket.Dispose();
            _log.Warning("Refused a connection from {0}: it is not a node with a certificate of this cluster. {1}", caller, failure.Message);
        }
    }

    // Akka.NET compares addresses as text, and parsing puts IPv6 addresses in brackets.
    private Address AddressOf(string host, int port) => new(SchemeIdentifier, System.Name, host.Contains(':') && host[0] != '[' ? $"[{host}]" : host, port);

    private async Task<TlsAssociation> OpenAsync(
        Socket socket, Address remote, Func<SslStream, RemoteCertificateValidationCallback, Task> authenticate, CancellationToken cancellationToken)
    {
        socket.NoDelay = true;
        var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
        if (_list is null) await authenticate(stream, Check(remote));
        else await AuthenticateByListAsync(_list, stream, authenticate, cancellationToken);
        var association = new TlsAssociation(_self!, remote, stream, socket, (int)MaximumPayloadBytes);
        _open[association.Closed] = association;
        _ = association.Closed.ContinueWith(closed => _open.TryRemove(closed, out _), TaskScheduler.Default);
        return association;
    }

    // The callback cannot wait for the store. So the list is asked after the handshake, before anything is sent or read.
    private async Task AuthenticateByListAsync(
        ICertificateList list, SslStream stream, Func<SslStream, RemoteCertificateValidationCallback, Task> authenticate, CancellationToken cancellationToken)
    {
        var isTrusted = false;
        await authenticate(stream, (_, shown, chain, _) =>
        {
            isTrusted = shown is X509Certificate2 certificate && _certificate.Trusts(certificate, chain?.ChainPolicy.ExtraStore ?? []);
            return shown is not null;
        });
        if (!isTrusted && await list.FindFaultAsync((X509Certificate2)stream.RemoteCertificate!, cancellationToken) is { } fault)
            throw new AuthenticationException(fault);
    }

    private RemoteCertificateValidationCallback Check(Address remote) =>
        (_, shown, chain, _) => _certificate.Accepts(shown as X509Certificate2, chain?.ChainPolicy.ExtraStore ?? [], $"{remote.Host}:{remote.Port}", _log);

    private CancellationTokenSource LimitTime()
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(Config.GetTimeSpan("connection-timeout"));
        return limit;
    }
}
