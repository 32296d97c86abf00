using System.Net;
using System.Net.Sockets;

namespace AgentNet.Storage.Postgres;

/// <summary>Finds the address from which this machine reaches PostgreSQL. Other nodes of the same server most likely reach that address too.</summary>
internal static class PostgresRoute
{
    /// <exception cref="AgentNetException">There is no route to the server.</exception>
    public static IPAddress FindLocalAddress(Database database)
    {
        // Of several servers, an open connection names the one in use.
        using var connection = database.CreateUnpooledConnection();
        ConnectionRetry.Silent.Execute(connection.Open);
        return FindLocalAddress(connection.Host!, connection.Port);
    }

    internal static IPAddress FindLocalAddress(string host, int port)
    {
        var isUnixSocket = Path.IsPathRooted(host) || host.StartsWith('@');
        if (isUnixSocket) return IPAddress.Loopback;

        // IPv4 comes first, so that all nodes choose the same kind of address.
        var servers = Dns.GetHostAddresses(host).OrderBy(server => server.AddressFamily != AddressFamily.InterNetwork);
        return servers.Select(server => TryRoute(server, port)).FirstOrDefault(address => address is not null)
            ?? throw new AgentNetException("invalid-setting", $"This node cannot tell from which address it reaches {host}. Set AgentNet:Host.");
    }

    private static IPAddress? TryRoute(IPAddress server, int port)
    {
        try
        {
            // This only chooses a route, and sends nothing.
            using var route = new Socket(server.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            route.Connect(server, port);
            return ((IPEndPoint)route.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
