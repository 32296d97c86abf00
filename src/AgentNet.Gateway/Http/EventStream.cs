using System.Net.Mime;
using System.Net.ServerSentEvents;
using System.Text;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Http;

/// <summary>Answers with server-sent events until the client disconnects or the node stops.</summary>
internal static class EventStream
{
    public const string CacheControl = "no-cache,no-store,no-transform";

    // Proxies and load balancers close a connection that is silent, many of them after 60 s.
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(15);
    private static readonly byte[] Comment = ":\n\n"u8.ToArray();

    /// <summary>For a feed without an end, which a stopping node closes at once.</summary>
    public static IResult Answer(HttpContext http, Func<CancellationToken, IAsyncEnumerable<SseItem<string>>> read) =>
        Answer(http, read, http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);

    public static IResult Answer(HttpContext http, Func<CancellationToken, IAsyncEnumerable<SseItem<string>>> read, CancellationToken stopping)
    {
        var stop = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, stopping);
        http.Response.RegisterForDispose(stop);
        return new Answered(read(stop.Token), stop.Token);
    }

    /// <summary>Writes the events as they come. A comment at the start and after each pause keeps the connection open.</summary>
    internal static async Task WriteAsync(IAsyncEnumerable<SseItem<string>> events, Stream output, TimeProvider time, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var reader = events.GetAsyncEnumerator(end.Token);
        Task<bool>? next = null;

        // One timer serves many events, since an answer has one for each token.
        var sentAt = time.GetTimestamp();
        var silence = Task.Delay(KeepAliveInterval, time, end.Token);
        try
        {
            await SendAsync(Comment);
            while (true)
            {
                next = reader.MoveNextAsync().AsTask();
                while (!next.IsCompleted && await Task.WhenAny(next, silence) == silence) await KeepAliveAsync();
                if (!await next) return;
                await SendAsync(Encoding.UTF8.GetBytes(Format(reader.Current)));
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // A stopping node ends its streams, and the clients continue at another node.
        }
        finally
        {
            // A reader cannot be disposed while it waits for the next event.
            await end.CancelAsync();
            if (next is not null) await next.ContinueWith(_ => { }, TaskScheduler.Default);
        }

        async Task KeepAliveAsync()
        {
            await silence;
            var left = KeepAliveInterval - time.GetElapsedTime(sentAt);
            silence = Task.Delay(left > TimeSpan.Zero ? left : KeepAliveInterval, time, end.Token);
            if (left <= TimeSpan.Zero) await SendAsync(Comment);
        }

        async Task SendAsync(byte[] bytes)
        {
            sentAt = time.GetTimestamp();
            await output.WriteAsync(bytes, stop);
            await output.FlushAsync(stop);
        }
    }

    /// <summary>Keeps proxies and middleware from holding events back, to compress them or to send them together.</summary>
    private static void KeepUnbuffered(HttpContext http)
    {
        // The first is for proxies in Node.js and CDNs, the second for ASP.NET Core, and the third for nginx.
        http.Response.Headers.CacheControl = CacheControl;
        http.Response.Headers.ContentEncoding = "identity";
        http.Response.Headers["X-Accel-Buffering"] = "no";
        http.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
    }

    private static string Format(SseItem<string> item)
    {
        var type = item.EventType == SseParser.EventTypeDefault ? "" : $"event: {item.EventType}\n";
        var id = item.EventId is null ? "" : $"id: {item.EventId}\n";
        return $"{type}data: {item.Data.Replace("\n", "\ndata: ")}\n{id}\n";
    }

    private sealed class Answered(IAsyncEnumerable<SseItem<string>> events, CancellationToken stop) : IResult
    {
        public Task ExecuteAsync(HttpContext http)
        {
            http.Response.ContentType = MediaTypeNames.Text.EventStream;
            KeepUnbuffered(http);
            return WriteAsync(events, http.Response.Body, TimeProvider.System, stop);
        }
    }
}
