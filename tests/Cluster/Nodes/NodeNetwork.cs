using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Support;

namespace ClusterTests.Nodes;

/// <summary>
/// The network between the nodes. Each node has its own address, 127.0.0.1, 127.0.0.2 and so on, and the others reach it through
/// a port that this class forwards. With certificates, a node also connects from its own address, which identifies the caller.
/// Without, the first bytes of Akka's protocol contain that address.
/// </summary>
internal sealed class NodeNetwork : IDisposable
{
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(50);

    private readonly List<TcpListener> _listeners = [];
    private volatile string[] _cutOff = [];
    private volatile string[] _separated = [];
    private volatile string? _refused;
    private volatile SlowLink? _slow;

    /// <summary>Opens two public ports of a node, and forwards them to those on which the node and its replica of the store listen. Returns the first one.</summary>
    public int Open(string host, int port)
    {
        var publicPort = Ports.Take(2);
        for (var index = 0; index < 2; index++)
        {
            var listener = new TcpListener(IPAddress.Parse(host), publicPort + index);
            listener.Start();
            _listeners.Add(listener);
            _ = AcceptAsync(listener, host, port + index);
        }

        return publicPort;
    }

    /// <summary>Stops all traffic of some nodes. Connections stay open, as when a cable is pulled.</summary>
    public void CutOff(params string[] hosts) => _cutOff = hosts;

    /// <summary>Stops the traffic between two nodes. Both still reach the others.</summary>
    public void Separate(string one, string other) => _separated = [one, other];

    /// <summary>Closes all connections to a node, as a firewall or a proxy that restarts does.</summary>
    public void Refuse(string host) => _refused = host;

    /// <summary>Limits the traffic of a node, over all its connections together.</summary>
    public void SlowDown(string host, int bytesPerSecond) => _slow = new SlowLink(host, bytesPerSecond);

    public void Heal()
    {
        _cutOff = [];
        _separated = [];
        _refused = null;
        _slow = null;
    }

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private async Task AcceptAsync(TcpListener listener, string host, int port)
    {
        try
        {
            while (true) _ = CarryAsync(await listener.AcceptTcpClientAsync(), host, port);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The listener was closed at the end of the test.
        }
    }

    private async Task CarryAsync(TcpClient caller, string host, int port)
    {
        using var node = new TcpClient();
        try
        {
            using (caller)
            {
                // As with Docker's proxy, the caller's connection is closed at once if the node's port is.
                await PassAsync(host, host);
                await node.ConnectAsync(host, port);
                var buffer = new byte[64 << 10];
                var read = await caller.GetStream().ReadAsync(buffer);
                var callerHost = Encoding.Latin1.GetString(buffer, 0, read) is var text && text.IndexOf("127.0.0.", StringComparison.Ordinal) is >= 0 and var at
                    ? text.Substring(at, "127.0.0.1".Length)
                    : ((IPEndPoint)caller.Client.RemoteEndPoint!).Address.ToString();
                caller.NoDelay = node.NoDelay = true;
                await PassAsync(callerHost, host);
                await node.GetStream().WriteAsync(buffer.AsMemory(0, read));
                await Task.WhenAny(PumpAsync(caller, node, callerHost, host), PumpAsync(node, caller, callerHost, host));
            }
        }
        catch (Exception closed) when (closed is IOException or SocketException)
        {
            // One side has closed the connection, so close the other one too.
        }
    }

    private async Task PumpAsync(TcpClient from, TcpClient to, string caller, string called)
    {
        var buffer = new byte[64 << 10];
        try
        {
            while (await from.GetStream().ReadAsync(buffer) is > 0 and var read)
            {
                await PassAsync(caller, called);
                if (_slow is { } slow && (slow.Host == caller || slow.Host == called)) await slow.CarryAsync(read);
                await to.GetStream().WriteAsync(buffer.AsMemory(0, read));
            }
        }
        catch (Exception closed) when (closed is IOException or SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // Close the other direction too.
        }
    }

    private async Task PassAsync(string caller, string called)
    {
        while (IsStopped(caller, called)) await Task.Delay(LookAgainAfter);
        if (called == _refused) throw new IOException("Refused.");
    }

    private bool IsStopped(string caller, string called) =>
        _cutOff.Contains(caller) || _cutOff.Contains(called) || (caller != called && _separated.Contains(caller) && _separated.Contains(called));

    private sealed class SlowLink(string host, int bytesPerSecond)
    {
        private readonly Stopwatch _clock = Stopwatch.StartNew();
        private readonly Lock _reserving = new();
        private TimeSpan _freeAt;

        public string Host => host;

        public Task CarryAsync(int bytes)
        {
            using var alone = _reserving.EnterScope();

            // Timers are late, so the link may make up for the last moment.
            var now = _clock.Elapsed;
            _freeAt = TimeSpan.FromTicks(Math.Max(_freeAt.Ticks, (now - LookAgainAfter).Ticks)) + TimeSpan.FromSeconds((double)bytes / bytesPerSecond);
            return _freeAt > now ? Task.Delay(_freeAt - now) : Task.CompletedTask;
        }
    }
}
