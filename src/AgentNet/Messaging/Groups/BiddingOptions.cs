namespace AgentNet.Groups;

/// <summary>The terms of a call for bids.</summary>
public sealed record BiddingOptions
{
    /// <summary>How long members can answer: a minute by default, and 30 days at most.</summary>
    public TimeSpan TimeToBid { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Waits for <see cref="BiddingClient.AwardAsync"/>, instead of awarding the lowest offer.</summary>
    public bool Manual { get; init; }

    /// <summary>Ends the group when this work has completed, and all other calls have ended.</summary>
    public bool EndsGroup { get; init; }
}
