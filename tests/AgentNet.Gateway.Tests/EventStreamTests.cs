using System.IO.Pipelines;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text;
using System.Threading.Channels;
using AgentNet.Gateway.Http;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Gateway.Tests;

public sealed class EventStreamTests
{
    [Fact]
    public async Task A_stream_is_never_silent_for_long()
    {
        var (time, pipe, events) = (new FakeTimeProvider(), new Pipe(), Channel.CreateUnbounded<SseItem<string>>());
        var stream = EventStream.WriteAsync(events.Reader.ReadAllAsync(), pipe.Writer.AsStream(), time, default);
        using var client = new StreamReader(pipe.Reader.AsStream(), Encoding.UTF8);

        (await ReadAsync()).ShouldBe(":");
        var comment = ReadAsync();
        while (!comment.IsCompleted)
        {
            // The stream may not have begun to wait yet.
            time.Advance(TimeSpan.FromSeconds(15));
            await Task.Yield();
        }

        (await comment).ShouldBe(":");
        events.Writer.TryWrite(new SseItem<string>("one\ntwo", "news") { EventId = "7" });
        string next;
        do next = await ReadAsync();
        while (next == ":");
        next.ShouldBe("event: news|data: one|data: two|id: 7");
        events.Writer.Complete();
        await stream;

        async Task<string> ReadAsync()
        {
            var lines = new List<string>();
            while (await client.ReadLineAsync() is { Length: > 0 } line) lines.Add(line);
            return string.Join('|', lines);
        }
    }

    [Fact]
    public async Task A_stream_ends_with_its_client_although_nothing_happens()
    {
        using var gone = new CancellationTokenSource();
        var stream = EventStream.WriteAsync(WaitAsync(), Stream.Null, TimeProvider.System, gone.Token);

        await gone.CancelAsync();

        await stream;

        static async IAsyncEnumerable<SseItem<string>> WaitAsync([EnumeratorCancellation] CancellationToken stop = default)
        {
            await Task.Delay(Timeout.Infinite, stop);
            yield break;
        }
    }
}
