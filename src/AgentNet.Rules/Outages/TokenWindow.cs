namespace AgentNet.Outages;

/// <summary>The tokens that a model has been sent in the last minute, by the second. Times are milliseconds of a monotonic clock.</summary>
internal sealed class TokenWindow
{
    // Providers also enforce their limits over ten seconds. Both have one more, since the current second has only begun.
    private const int Minute = 61;
    private const int Burst = 11;

    // The rest is kept free, so that a chat finds room at once behind a backlog.
    private const double ShareOfBacklog = 0.9;

    private readonly (long Second, long Tokens)[] _seconds = new (long, long)[Minute];

    /// <summary>Whether a request fits. One that exceeds the whole limit fits into an empty minute.</summary>
    /// <param name="promised">The tokens of requests that are about to be sent.</param>
    public bool HasRoom(long limit, long tokens, long promised, bool isChat, long now)
    {
        var used = Sum(Minute, now) + promised;
        if (used == 0) return true;

        return isChat ? used + tokens <= limit : used + tokens <= limit * ShareOfBacklog && Sum(Burst, now) + promised < limit / 6.0;
    }

    public void Add(long tokens, long now)
    {
        ref var slot = ref _seconds[now / 1000 % Minute];
        slot = (now / 1000, (slot.Second == now / 1000 ? slot.Tokens : 0) + tokens);
    }

    /// <summary>Replaces the estimate of a request by what it has used.</summary>
    public void Correct(long estimated, long used, long sentAt, long now)
    {
        if (used > estimated) Add(used - estimated, now);

        // The node has measured the time of sending, so it may be off by a moment.
        for (var second = Math.Max(0, sentAt / 1000); used < estimated && second <= Math.Min(now, sentAt + 1000) / 1000; second++)
        {
            ref var slot = ref _seconds[second % Minute];
            var returned = slot.Second == second ? Math.Min(slot.Tokens, estimated - used) : 0;
            slot.Tokens -= returned;
            estimated -= returned;
        }
    }

    private long Sum(int seconds, long now) => _seconds.Sum(slot => slot.Second > (now / 1000) - seconds ? slot.Tokens : 0);
}
