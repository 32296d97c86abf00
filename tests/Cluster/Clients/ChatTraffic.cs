using System.Collections.Concurrent;
using ClusterTests.Nodes;

namespace ClusterTests.Clients;

/// <summary>Sends two messages a second, in new threads and in earlier ones. Every fourth answer is long.</summary>
internal sealed class ChatTraffic
{
    private const int ShortAnswer = 3;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<string> _idleThreads = [];
    private readonly ConcurrentQueue<Chatter> _all = [];
    private readonly Task _sending;
    private volatile bool _isOver;

    /// <param name="longAnswer">The time that the model needs for a long answer.</param>
    public ChatTraffic(Ward ward, TimeSpan longAnswer) => _sending = SendAsync(ward, (int)(longAnswer.TotalSeconds * Clinic.WordsPerSecond));

    /// <summary>Returns all messages once they are answered.</summary>
    public async Task<List<Chatter>> StopAsync()
    {
        _isOver = true;
        await _sending;
        await Task.WhenAll(_all.Select(chatter => chatter.Ended));
        return [.. _all];
    }

    private async Task SendAsync(Ward ward, int longAnswer)
    {
        for (var number = 0; !_isOver; number++)
        {
            var thread = number % 3 > 0 && _idleThreads.Count > 5 && _idleThreads.TryDequeue(out var idle) ? idle : $"t{Guid.NewGuid():n}";
            var chatter = new Chatter(ward, number % 4 == 0 ? longAnswer : ShortAnswer, thread);
            _all.Enqueue(chatter);
            _ = chatter.Ended.ContinueWith(_ => _idleThreads.Enqueue(thread), TaskScheduler.Default);
            await Task.Delay(Interval);
        }
    }
}
