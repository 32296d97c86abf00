using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace ClusterTests.Nodes;

/// <summary>The way to a server from another region: a port that forwards to it, with a round trip of 80 ms.</summary>
internal sealed class RegionLink : IDisposable
{
    private static readonly TimeSpan OneWay = TimeSpan.FromMilliseconds(40);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private volatile bool _isCut;

    public RegionLink(int serverPort)
    {
        _listener.Start();
        _ = AcceptAsync(serverPort);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Drops all data from now on, also what is under way. Connections stay open, as when a cable is cut.</summary>
    public void Cut() => _isCut = true;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(int serverPort)
    {
        try
        {
            while (true) _ = CarryAsync(await _listener.AcceptTcpClientAsync(), serverPort);
        }
        catch (Exception closed) when (closed is SocketException or InvalidOperationException)
        {
            // The story has ended.
        }
    }

    /// <summary>Closes both connections when one of them fails or ends.</summary>
    private async Task CarryAsync(TcpClient caller, int serverPort)
    {
        using var closing = caller;
        using var server = new TcpClient();
        await server.ConnectAsync(IPAddress.Loopback, serverPort);
        caller.NoDelay = server.NoDelay = true;
        Task[] directions = [PumpAsync(caller.GetStream(), server.GetStream()), PumpAsync(server.GetStream(), caller.GetStream())];
        await Task.WhenAny(directions);
        if (_isCut) await Task.WhenAll(directions);
    }

    // Reading continues during the delay, which would otherwise limit the throughput.
    private async Task PumpAsync(Stream from, Stream to)
    {
        var underWay = Channel.CreateUnbounded<(long SentAt, byte[] Data)>();
        _ = ReadAsync(from, underWay.Writer);
        await foreach (var (sentAt, data) in underWay.Reader.ReadAllAsync())
        {
            if (OneWay - Stopwatch.GetElapsedTime(sentAt) is { Ticks: > 0 } rest) await Task.Delay((int)Math.Ceiling(rest.TotalMilliseconds));
            if (!_isCut) await to.WriteAsync(data);
        }
    }

    private static async Task ReadAsync(Stream from, ChannelWriter<(long, byte[])> underWay)
    {
        try
        {
            var buffer = new byte[64 << 10];
            while (await from.ReadAsync(buffer) is > 0 and var read) underWay.TryWrite((Stopwatch.GetTimestamp(), buffer[..read]));
        }
        finally
        {
            underWay.Complete();
        }
    }
}
