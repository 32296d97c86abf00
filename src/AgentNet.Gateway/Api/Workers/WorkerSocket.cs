using System.Collections.Concurrent;
using System.Net.WebSockets;
using AgentNet.Common.Tenants;
using AgentNet.Gateway.Workers;
using AgentNet.Workers;
using AgentNet.Workers.Operations;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>
/// Serves a worker over a WebSocket. While the connection is open, this node renews the leases of the tasks that the worker received
/// here, and of those from an earlier connection that it has renewed itself.
/// </summary>
/// <param name="client">The owner of the worker, for the signature of its tokens.</param>
internal sealed class WorkerSocket(
    string agentId, string client, WebSocket socket, WorkerClient workers, WorkerOperations operations, WorkTokens tokens, PayloadStore payloads)
{
    private const int MaxMessageBytes = 30_000_000;   // as for requests
    private static readonly TimeSpan FetchTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CloseTime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, WorkToken> _leases = [];
    private readonly SemaphoreSlim _sending = new(1);

    /// <summary>Runs until either side closes the connection. Errors do not matter, since the worker opens another one.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var end = new CancellationTokenSource();
        Task[] all = [ListenAsync(end.Token), HandOutAsync(end.Token), RenewAsync(end.Token)];
        await Task.WhenAny([.. all, Task.Delay(Timeout.Infinite, stop)]);

        // This comes first, because cancelling a read aborts the connection without a close message.
        using var limit = new CancellationTokenSource(CloseTime);
        await Task.WhenAny(socket.CloseOutputAsync(WebSocketCloseStatus.EndpointUnavailable, "Connect again, at any node.", limit.Token));
        await end.CancelAsync();
        await Task.WhenAny(Task.WhenAll(all));
    }

    private async Task ListenAsync(CancellationToken stop)
    {
        while (await ReadAsync(stop) is { } text)
        {
            string? token = null;
            try
            {
                var message = GatewayJson.Read<SocketRequest>(text);
                token = message.Token;
                await ActAsync(message, stop);
                await SendAsync(new SocketMessage(token, Done: message.Do), stop);
            }
            catch (AgentNetException refused)
            {
                await SendAsync(new SocketMessage(token, Problem: refused.Problem), stop);
            }
        }
    }

    private async Task ActAsync(SocketRequest message, CancellationToken stop)
    {
        var token = message.Token ?? "";
        var work = tokens.Read(token, client);
        if (message.Do is WorkerReport.Complete or WorkerReport.Fail or WorkerReport.Decline or WorkerReport.Sleep) _leases.TryRemove(token, out _);
        await WorkerReport.SendAsync(message.Do, work, message.Body, workers, operations, stop);
        if (message.Do is WorkerReport.Renew or WorkerReport.Progress) _leases[token] = work;
    }

    private async Task HandOutAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                if (await workers.FetchAsync(agentId, FetchTime, stop) is not { } run) continue;

                var work = new WorkToken(run.AgentId, run.Attempt);
                _leases[tokens.Write(work, client)] = work;
                await SendAsync(new SocketMessage(Work: tokens.Describe(run, await payloads.ReadAsync(run.Task.Input, stop), client)), stop);
            }
        }
        catch (AgentNetException refused)
        {
            await SendAsync(new SocketMessage(Problem: refused.Problem), stop);
        }
    }

    private async Task RenewAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(RenewInterval);
        while (await timer.WaitForNextTickAsync(stop))
        {
            foreach (var (token, work) in _leases)
            {
                try
                {
                    await workers.RenewAsync(work, stop);
                }
                catch (AgentNetException refused) when (refused.Code == "attempt-lost")
                {
                    if (_leases.TryRemove(token, out _)) await SendAsync(new SocketMessage(token, Problem: refused.Problem), stop);
                }
                catch (AgentNetException)
                {
                    // The coordinator is moving to another node, which takes less time than a lease lasts.
                }
            }
        }
    }

    private async Task SendAsync(SocketMessage message, CancellationToken stop)
    {
        await _sending.WaitAsync(stop);
        try
        {
            await socket.SendAsync(JsonSerializer.SerializeToUtf8Bytes(message, GatewayJson.Options), WebSocketMessageType.Text, endOfMessage: true, stop);
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <summary>Returns the next message, or null when the connection ends.</summary>
    private async Task<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken stop)
    {
        var (text, buffer) = (new MemoryStream(), new byte[16 << 10]);
        while (text.Length <= MaxMessageBytes)
        {
            var part = await socket.ReceiveAsync(buffer.AsMemory(), stop);
            if (part.MessageType == WebSocketMessageType.Close) return null;

            text.Write(buffer, 0, part.Count);
            if (part.EndOfMessage) return text.ToArray();
        }

        await SendAsync(new SocketMessage(Problem: new Problem("payload-too-large", $"The message is too long. Send at most {MaxMessageBytes} bytes.")), stop);
        return null;
    }
}

/// <summary>A report from a worker. It means the same as POST /v1/work/TOKEN/DO with this body.</summary>
internal sealed record SocketRequest(string Do, string Token, RawJson? Body = null);

/// <summary>A message to a worker: a new task, the confirmation of a report, or a problem, which may also come without a report.</summary>
internal sealed record SocketMessage(string? Token = null, FetchedTask? Work = null, string? Done = null, Problem? Problem = null);
