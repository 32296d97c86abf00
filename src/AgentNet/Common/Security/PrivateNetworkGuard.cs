using System.Net;
using System.Net.Sockets;

// Programs know it under the gateway's namespace, and nodes without HTTP need it too.
namespace AgentNet.Gateway;

/// <summary>
/// Guards calls to addresses that clients provide. They must not reach this machine or its private network, not even by a name that
/// resolves to it. Hosts in <see cref="AgentNetOptions.PrivateHosts"/> are allowed.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PrivateNetworkGuard(AgentNetOptions options)
{
    /// <summary>Refuses an address at once, before anything depends on it. Each connection is checked again.</summary>
    /// <exception cref="AgentNetException">The address is not an HTTP address, or leads to a private network.</exception>
    public async Task CheckAsync(Uri address, CancellationToken cancellationToken = default)
    {
        if (!address.IsAbsoluteUri || address.Scheme is not ("http" or "https"))
            throw new AgentNetException("invalid-request", $"'{address}' is not an address. Write it like https://example.com/path.");
        await CheckHostAsync(address.IdnHost, cancellationToken);
    }

    /// <summary>Refuses a host that leads to a private network, whatever the protocol.</summary>
    public Task CheckHostAsync(string host, CancellationToken cancellationToken = default) => ResolveAsync(host, cancellationToken);

    /// <summary>Creates a handler for an HttpClient. It resolves and checks the host of each connection, including redirects, and connects to exactly the checked address.</summary>
    public SocketsHttpHandler CreateHandler() => new()
    {
        // A proxy would resolve the name itself.
        UseProxy = false,
        ConnectTimeout = TimeSpan.FromSeconds(10),
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        ConnectCallback = async (context, cancellationToken) => await ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancellationToken),
    };

    /// <summary>Opens a TCP connection, unless it would lead to a private network.</summary>
    public async Task<NetworkStream> ConnectAsync(string host, int port, CancellationToken cancellationToken = default)
    {
        var addresses = await ResolveAsync(host, cancellationToken);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Whether an address is private or reserved, or an IPv6 address that contains an IPv4 address.</summary>
    public static bool IsPrivate(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        var bytes = address.GetAddressBytes();
        return address.AddressFamily == AddressFamily.InterNetwork
            ? bytes is [0 or 10 or 127 or >= 224, ..] or [100, >= 64 and < 128, ..] or [169, 254, ..] or [172, >= 16 and < 32, ..] or [192, 168, ..] or [192, 0, 0, _] or [198, 18 or 19, ..]
            : bytes is not [>= 0x20 and < 0x40, ..] or [0x20, 0x01, 0, 0, ..] or [0x20, 0x02, ..];
    }

    private async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        IPAddress[] addresses;
        try
        {
            addresses = await Dns.GetHostAddressesAsync(host, cancellationToken);
        }
        catch (SocketException unknown)
        {
            throw new AgentNetException("unknown-host", $"'{host}' has no address: {unknown.Message}", unknown);
        }

        return options.PrivateHosts.Contains(host, StringComparer.OrdinalIgnoreCase) || !Array.Exists(addresses, IsPrivate)
            ? addresses
            : throw new AgentNetException("private-address", $"'{host}' is this machine or in a private network. Use a public address, or add the host to AgentNet:PrivateHosts.");
    }
}
