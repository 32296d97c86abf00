namespace AgentNet.EntityFrameworkCore;

/// <summary>The times of an outbox's relay.</summary>
public sealed class OutboxOptions
{
    /// <summary>How often the relay looks for entries whose commit it has not seen, such as those of another process.</summary>
    public TimeSpan PollInterval { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long an entry is retried while its capability or one of its dependencies is unknown. Then it has failed.</summary>
    public TimeSpan UnknownTimeout { get; set; } = TimeSpan.FromMinutes(5);

    internal void Check()
    {
        if (PollInterval < TimeSpan.FromMilliseconds(1) || PollInterval > TimeSpan.FromDays(1))
            throw new AgentNetException("invalid-setting", $"The PollInterval of the outbox is {PollInterval}. Use a time from a millisecond to a day.");
        if (UnknownTimeout < TimeSpan.Zero)
            throw new AgentNetException("invalid-setting", $"The UnknownTimeout of the outbox is {UnknownTimeout}. Use zero for no retries, or a longer time.");
    }
}
