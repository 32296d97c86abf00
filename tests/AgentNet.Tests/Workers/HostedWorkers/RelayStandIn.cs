using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;

namespace AgentNet.Tests.HostedWorkers;

/// <summary>The program in the relay of a sandbox. Tests send the requests of the sandbox through it.</summary>
public sealed class RelayStandIn
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(200);

    private readonly TaskCompletionSource<Stream> _attached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, (MemoryStream Answer, TaskCompletionSource Ended)> _connections = [];
    private readonly SemaphoreSlim _sending = new(1);
    private int _lastId;

    /// <summary>Returns the status and the body of the answer.</summary>
    /// <param name="request">The method and the path.</param>
    public async Task<(int Status, string Body)> SendAsync(string request, string? key, string body = "")
    {
        var id = $"{Interlocked.Increment(ref _lastId)}";
        var (answer, ended) = _connections[id] = (new MemoryStream(), new(TaskCreationOptions.RunContinuationsAsynchronously));
        var signIn = key is null ? "" : $"Authorization: Bearer {key}\r\n";
        var text = $"{request} HTTP/1.0\r\nHost: 127.0.0.1:18558\r\n{signIn}Content-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n{body}";
        await WriteAsync($"open {id}");
        await WriteAsync($"data {id} {Convert.ToBase64String(Encoding.UTF8.GetBytes(text))}");
        await ended.Task.WaitAsync(TimeSpan.FromMinutes(1));
        var parts = Encoding.UTF8.GetString(answer.ToArray()).Split("\r\n\r\n", 2);
        return (int.Parse(parts[0].Split(' ')[1], provider: null), parts[1]);
    }

    internal Task RunAsync(Stream attached, Task ended)
    {
        _attached.SetResult(attached);
        return Task.WhenAny(ReadAsync(attached), BeatAsync(), ended);
    }

    private async Task BeatAsync()
    {
        while (true)
        {
            await WriteAsync("alive");
            await Task.Delay(HeartbeatInterval);
        }
    }

    private async Task ReadAsync(Stream attached)
    {
        using var lines = new StreamReader(attached);
        while ((await lines.ReadLineAsync())?.Split(' ') is { } words)
        {
            var (answer, ended) = _connections[words[1]];
            if (words is ["data", _, var data]) answer.Write(Convert.FromBase64String(data));
            else ended.SetResult();
        }
    }

    private async Task WriteAsync(string line)
    {
        byte[] frame = [1, 0, 0, 0, 0, 0, 0, 0, .. Encoding.ASCII.GetBytes($"{line}\n")];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(4), line.Length + 1);
        var attached = await _attached.Task;
        await _sending.WaitAsync();
        try
        {
            await attached.WriteAsync(frame);
        }
        finally
        {
            _sending.Release();
        }
    }
}
