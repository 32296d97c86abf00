using System.Net;
using System.Net.NetworkInformation;

namespace AgentNet.Gateway.Http;

/// <summary>Checks whether another program, such as `agentnet dev`, already listens at an address of this one. The server itself would fail only after the node has joined its network.</summary>
internal static class PortCheck
{
    /// <param name="addresses">The addresses at which this program is to listen.</param>
    public static void RefuseTaken(IEnumerable<BindingAddress> addresses)
    {
        var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        if (addresses.FirstOrDefault(address => listeners.Any(listener => Has(listener, address))) is not { } taken) return;

        var free = Enumerable.Range(taken.Port, ushort.MaxValue - taken.Port).First(port => !listeners.Any(listener => listener.Port == port));
        throw new AgentNetException("port-taken", $"Another program listens at {taken}. Stop it, or choose another address: --urls {taken.Scheme}://{taken.Host}:{free}");
    }

    private static bool Has(IPEndPoint listener, BindingAddress address) =>
        listener.Port == address.Port
        && IPAddress.TryParse(address.Host == "localhost" ? "127.0.0.1" : address.Host, out var wanted)
        && (listener.Address.Equals(wanted) || listener.Address.Equals(IPAddress.Any) || listener.Address.Equals(IPAddress.IPv6Any));
}
