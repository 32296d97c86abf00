namespace AgentNet;

/// <summary>
/// The retries of one step. They take the place of the task's retries: if the last one fails and the method does not catch that, the task fails.
/// See docs/durable/failures.md.
/// </summary>
public sealed record StepOptions
{
    /// <summary>The number of tries after the first one has failed. A try that is lost with its node does not count.</summary>
    public int MaxRetries
    {
        get;
        init => field = value >= 0 ? value : throw new ArgumentOutOfRangeException(nameof(MaxRetries), value, "Use 0 for a single try.");
    } = 3;

    /// <summary>The delay before the first retry. It doubles with each retry, up to <see cref="MaxRetryDelay"/>. For more than 10 s, the task sleeps.</summary>
    public TimeSpan RetryDelay { get; init => field = Check(value, nameof(RetryDelay)); } = TimeSpan.FromSeconds(1);

    /// <summary>The longest delay before a retry. A longer <see cref="RetryDelay"/> takes its place.</summary>
    public TimeSpan MaxRetryDelay { get; init => field = Check(value, nameof(MaxRetryDelay)); } = TimeSpan.FromMinutes(1);

    /// <summary>Returns whether an exception is worth a retry. Without it, each one is. A <see cref="PermanentTaskException"/> never is.</summary>
    public Func<Exception, bool>? ShouldRetry { get; init; }

    /// <summary>Returns the delay before a retry. It is reduced by up to half at random, so that steps that failed together are not retried together.</summary>
    /// <param name="retry">1 for the first one.</param>
    internal TimeSpan DelayBefore(int retry)
    {
        var ticks = Math.Min(RetryDelay.Ticks * Math.Pow(2, Math.Min(retry - 1, 63)), Math.Max(RetryDelay.Ticks, MaxRetryDelay.Ticks));
        return TimeSpan.FromTicks((long)(ticks * (1 - (Random.Shared.NextDouble() / 2))));
    }

    /// <summary>Whether the step runs again after this failure.</summary>
    /// <param name="retries">The number of retries so far.</param>
    internal bool AllowsRetry(Exception error, int retries) =>
        retries < MaxRetries && error is not PermanentTaskException && ShouldRetry?.Invoke(error) != false;

    private static TimeSpan Check(TimeSpan delay, string name) =>
        delay >= TimeSpan.Zero ? delay : throw new ArgumentOutOfRangeException(name, delay, "A delay cannot be negative. Use TimeSpan.Zero to retry at once.");
}
