using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Docker.DotNet;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>
/// Connects a sandbox without a network to its node. A second container listens at the loopback that both share, and passes each connection
/// through its standard input and output, which the engine carries. So it does not matter on which machine the engine runs.
/// The lines are "open ID", "data ID BASE64", "end ID" and "alive".
/// </summary>
internal sealed class SandboxRelay : IDisposable
{
    /// <summary>The end of the name of the relay's container, which begins with that of the sandbox.</summary>
    public const string NameSuffix = "-relay";

    /// <summary>The address of the relay in the sandbox.</summary>
    public const string Address = "http://127.0.0.1:18558";

    public const string Program = """
        import asyncio, base64, itertools, os, sys, threading

        writers, numbers = {}, itertools.count(1)

        def send(line):
            sys.stdout.write(line + "\n")
            sys.stdout.flush()

        async def serve(reader, writer):
            number = str(next(numbers))
            writers[number] = writer
            send(f"open {number}")
            try:
                while data := await reader.read(32768):
                    send(f"data {number} {base64.b64encode(data).decode()}")
            except OSError:
                pass
            send(f"end {number}")

        def receive(verb, number, data=""):
            if verb == "end":
                writers.pop(number).close()
            elif not writers[number].is_closing():
                writers[number].write(base64.b64decode(data))

        def listen(loop):
            for line in sys.stdin:
                loop.call_soon_threadsafe(receive, *line.split())
            os._exit(0)

        async def main():
            await asyncio.start_server(serve, "127.0.0.1", 18558)
            threading.Thread(target=listen, args=(asyncio.get_running_loop(),), daemon=True).start()
            while True:
                send("alive")
                await asyncio.sleep(1)

        asyncio.run(main())
        """;

    // The sandbox must not use up the sockets of its node.
    private const int MaxConnections = 1024;
    private const int ChunkBytes = 32 << 10;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxHeartbeatPause = TimeSpan.FromSeconds(5);

    private readonly MultiplexedStream _stream;
    private readonly IPEndPoint _server;
    private readonly ConcurrentDictionary<string, Socket> _connections = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _sending = new(1);
    private readonly TaskCompletionSource _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _heardAt;

    /// <param name="stream">The input and output of the relay's container.</param>
    /// <param name="server">The only address to which connections lead.</param>
    public SandboxRelay(MultiplexedStream stream, IPEndPoint server)
    {
        _stream = stream;
        _server = server;
        Closed = Task.Run(RunAsync);
    }

    /// <summary>Completes when the relay has ended, or the connection to the engine.</summary>
    public Task Closed { get; }

    public bool IsAlive => !Closed.IsCompleted && Stopwatch.GetElapsedTime(Volatile.Read(ref _heardAt)) < MaxHeartbeatPause;

    public async Task WaitUntilListeningAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAny(_listening.Task, Closed, Task.Delay(StartTimeout, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        if (!_listening.Task.IsCompleted)
            throw new AgentNetException(
                "container-failed", "The relay of its sandbox does not start. AgentNet:ContainerRelayImage must name an image with python3");
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stream.Dispose();
    }

    private async Task RunAsync()
    {
        var pipe = new Pipe();
        var reading = ReadLinesAsync(pipe.Reader);
        var copying = _stream.CopyOutputToAsync(Stream.Null, pipe.Writer.AsStream(), Stream.Null, _stop.Token);

        // Whatever has ended the connection, the program is started again with a new relay.
        await Task.WhenAny(reading, copying);
        await _stop.CancelAsync();
        await Task.WhenAll(reading, copying).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReadLinesAsync(PipeReader output)
    {
        using var lines = new StreamReader(output.AsStream());
        while (await lines.ReadLineAsync(_stop.Token) is { } line)
        {
            Volatile.Write(ref _heardAt, Stopwatch.GetTimestamp());
            _listening.TrySetResult();
            try
            {
                await FollowAsync(line.Split(' '));
            }
            catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
            {
                // The server has closed this connection, which AnswerAsync reports.
            }
        }
    }

    private async Task FollowAsync(string[] words)
    {
        switch (words)
        {
            case ["open", var id] when _connections.Count >= MaxConnections:
                await SendAsync($"end {id}");
                break;
            case ["open", var id]:
                var opened = _connections[id] = new Socket(_server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await opened.ConnectAsync(_server, _stop.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                _ = AnswerAsync(id, opened);
                break;
            case ["data", var id, var data] when _connections.TryGetValue(id, out var socket):
                await socket.SendAsync(Convert.FromBase64String(data).AsMemory(), _stop.Token);
                break;
            case ["end", var id] when _connections.TryGetValue(id, out var socket):
                // An answer that is on its way still arrives.
                socket.Shutdown(SocketShutdown.Send);
                break;
        }
    }

    /// <summary>Passes on what the server sends, until the connection ends.</summary>
    private async Task AnswerAsync(string id, Socket socket)
    {
        await CopyAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _connections.TryRemove(id, out _);
        socket.Dispose();
        await SendAsync($"end {id}").ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task CopyAsync()
        {
            var buffer = new byte[ChunkBytes];
            while (await socket.ReceiveAsync(buffer.AsMemory(), _stop.Token) is > 0 and var count)
                await SendAsync($"data {id} {Convert.ToBase64String(buffer, 0, count)}");
        }
    }

    private async Task SendAsync(string line)
    {
        var bytes = Encoding.ASCII.GetBytes($"{line}\n");
        await _sending.WaitAsync(_stop.Token);
        try
        {
            await _stream.WriteAsync(bytes, 0, bytes.Length, _stop.Token);
        }
        finally
        {
            _sending.Release();
        }
    }
}
