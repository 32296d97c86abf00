namespace AgentNet.Messages;

public sealed partial class AgentMessage
{
    private const int DefaultPriority = 5;
    private const int MaxTimeToLive = 24 * 60 * 60;

    /// <summary>Sets how long the message is good for, from now on.</summary>
    /// <exception cref="AgentNetException">It is not more than 0, or more than a day.</exception>
    public void SetTimeToLive(double seconds) => SetTimeToLive(seconds, TimeProvider.System);

    internal void SetTimeToLive(double seconds, TimeProvider clock) => ExpiresAt = seconds is > 0 and <= MaxTimeToLive
        ? clock.GetUtcNow().AddSeconds(seconds).ToUnixTimeMilliseconds()
        : throw new AgentNetException("invalid-request", $"timeToLiveSeconds is {seconds}. Use up to {MaxTimeToLive}, or leave it out for the default.");

    /// <summary>The priority, or the default.</summary>
    internal int EffectivePriority => HasPriority ? Priority : DefaultPriority;

    /// <summary>The reply to this message as a message to its sender, still without a content. It belongs to the same exchange.</summary>
    internal AgentMessage ToReply() => new()
    {
        AgentId = Sender,
        Type = $"{Type}_reply",
        CorrelationId = CorrelationId,
        Kind = MessageKind.Response,
        TraceParent = TraceParent,
        Tenant = Tenant,
        Origin = Origin,
    };
}
