using System.Net;
using System.Net.NetworkInformation;
using AgentNet.Common;
using AgentNet.Storage;
using Akka.Configuration;

namespace AgentNet.Joining;

/// <summary>
/// Finds out whether other nodes reach this one through a proxy. While that proxy restarts, the node may lose its port and its locks, and look like one
/// whose process has ended.
/// </summary>
internal sealed class SidecarDetector([OfNode] ActorSystem system, AgentNetOptions options, Database database)
{
    private readonly Cluster _cluster = Cluster.Get(system);
    private readonly Config _transport = system.Settings.Config.GetConfig("akka.remote.dot-netty.tcp");
    private List<Address> _others = [];
    private bool _isDetected;

    public bool HasSidecar()
    {
        // The lock of a file passes no proxy.
        if (database.IsLocal) return false;
        return options.HasSidecar ?? (HasOtherPublicAddress() || IsCalledLocally());
    }

    /// <summary>Whether connections come from this machine although no other node runs here. That is how a service mesh passes them on.</summary>
    /// <returns>Null if there are no connections to judge by.</returns>
    internal static bool? AreFromProxy(IReadOnlyList<(IPAddress Local, IPAddress Remote)> connections, bool hasNeighbour) => connections.Count == 0
        ? null
        : connections.Any(one => !IPAddress.IsLoopback(one.Local) && (IPAddress.IsLoopback(one.Remote) || (one.Remote.Equals(one.Local) && !hasNeighbour)));

    private bool HasOtherPublicAddress()
    {
        var (host, port) = (_transport.GetString("public-hostname", ""), _transport.GetInt("public-port", 0));
        return (host != "" && host != options.Host) || (port != 0 && port != options.Port);
    }

    // A busy machine has many connections, so they are listed only when the members have changed.
    private bool IsCalledLocally()
    {
        // On loopback, no connection can show a proxy.
        if (IPAddress.TryParse(_transport.GetString("hostname", ""), out var own) && IPAddress.IsLoopback(own)) return false;

        var self = _cluster.SelfAddress;
        var others = _cluster.State.Members.Select(member => member.Address).Where(address => !address.Equals(self)).ToList();
        if (others.SequenceEqual(_others)) return _isDetected;

        _others = others;
        _isDetected = AreFromProxy(FindConnections(self.Port), hasNeighbour: others.Exists(other => other.Host == self.Host)) ?? _isDetected;
        return _isDetected;
    }

    internal static List<(IPAddress Local, IPAddress Remote)> FindConnections(int? port)
    {
        try
        {
            return
            [
                .. from connection in IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
                   where connection.State == TcpState.Established && connection.LocalEndPoint.Port == port
                   select (connection.LocalEndPoint.Address, connection.RemoteEndPoint.Address),
            ];
        }
        catch (Exception hidden) when (hidden is NetworkInformationException or IOException or UnauthorizedAccessException or NotSupportedException)
        {
            // Some sandboxes do not list connections.
            return [];
        }
    }
}
