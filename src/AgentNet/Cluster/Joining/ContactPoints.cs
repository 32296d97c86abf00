using System.Net;
using System.Net.Sockets;
using static Akka.Discovery.ServiceDiscovery;

namespace AgentNet.Joining;

/// <summary>Turns the addresses that a discovery has found into contact points: the management ports that a node asks before it joins.</summary>
internal static class ContactPoints
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    // Akka.Management builds a URL from an address without brackets, and from a host as it is.
    public static ResolvedTarget At(IPAddress address, int? port = null) => address.AddressFamily == AddressFamily.InterNetworkV6
        ? new ResolvedTarget($"[{address}]", port)
        : new ResolvedTarget($"{address}", port, address);

    /// <summary>
    /// Leaves out the addresses that refuse connections: no node runs there, for example because its program keeps crashing. Addresses that
    /// do not answer stay, since a network may be running behind a partition.
    /// </summary>
    public static async Task<List<ResolvedTarget>> WithoutStoppedAsync(IEnumerable<IPEndPoint> places, TimeProvider clock)
    {
        using var limit = new CancellationTokenSource(ConnectTimeout, clock);
        var found = await Task.WhenAll(places.Select(async place => await RefusesAsync(place, limit.Token) ? null : At(place.Address, place.Port)));
        return [.. found.OfType<ResolvedTarget>()];
    }

    private static async Task<bool> RefusesAsync(IPEndPoint place, CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new Socket(place.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(place, cancellationToken);
            return false;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return failure is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }
}
