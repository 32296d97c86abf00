using System.Net;
using System.Net.Sockets;

namespace Support;

/// <summary>
/// The ports of this process, for servers whose address must be known before they start. The system does not choose them for other sockets, and
/// other test programs have other ones. So a port is still free when its server starts or is restarted.
/// </summary>
internal static class Ports
{
    private const int First = 25_000;
    private const int Last = 32_599;
    private const int PerBlock = 200;

    // Each listens on the first port of a block until the process ends, which shows other processes that the block is taken.
    private static readonly List<TcpListener> Reservations = [];

    private static int _next;
    private static int _end;

    /// <summary>Returns the first of some consecutive ports.</summary>
    public static int Take(int count = 1)
    {
        lock (Reservations)
        {
            if (_next + count > _end) ReserveBlock();
            _next += count;
            return _next - count;
        }
    }

    private static void ReserveBlock()
    {
        for (var port = First; port < Last; port += PerBlock)
        {
            var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                Reservations.Add(listener);
                (_next, _end) = (port + 1, port + PerBlock);
                return;
            }
            catch (SocketException)
            {
                // This block is taken.
                listener.Dispose();
            }
        }

        throw new InvalidOperationException($"Tests on this machine have taken the ports {First} to {Last}. Wait until some of them have ended.");
    }
}
