using System.Net;
using System.Net.Sockets;
using Support;

namespace ClusterTests.Nodes;

/// <summary>A proxy that forwards one port to a server on this machine, and can be stopped and started again.</summary>
internal sealed class Forwarder : IDisposable
{
    private readonly TcpListener _listener;
    private CancellationTokenSource _running = new();

    public Forwarder(IPAddress address, int serverPort)
    {
        _listener = new TcpListener(address, Port);
        ServerPort = serverPort;
        Start();
    }

    public int Port { get; } = Ports.Take();

    /// <summary>Where new connections go. Open ones stay where they are, as with a name in DNS.</summary>
    public int ServerPort { get; set; }

    /// <summary>How long each answer of the server is held back.</summary>
    public TimeSpan Delay { get; set; }

    public void Start()
    {
        _running = new CancellationTokenSource();
        _listener.Start();
        _ = AcceptAsync(_running.Token);
    }

    /// <summary>Closes the port and all connections.</summary>
    public void Stop()
    {
        _listener.Stop();
        _running.Cancel();
    }

    public void Dispose() => Stop();

    // The loop ends with an exception when the port is closed.
    private async Task AcceptAsync(CancellationToken stop)
    {
        while (true) _ = CarryAsync(await _listener.AcceptTcpClientAsync(stop), stop);
    }

    private async Task CarryAsync(TcpClient caller, CancellationToken stop)
    {
        using var closing = caller;
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, ServerPort, stop);
        caller.NoDelay = server.NoDelay = true;
        await Task.WhenAny(caller.GetStream().CopyToAsync(server.GetStream(), stop), ReturnAsync(server.GetStream(), caller.GetStream(), stop));
    }

    private async Task ReturnAsync(Stream server, Stream caller, CancellationToken stop)
    {
        var buffer = new byte[1 << 16];
        while (await server.ReadAsync(buffer, stop) is > 0 and var count)
        {
            await Task.Delay(Delay, stop);
            await caller.WriteAsync(buffer.AsMemory(0, count), stop);
        }
    }
}
