namespace AgentNet;

/// <summary>The answer to a <see cref="CallForBids"/>.</summary>
/// <param name="Price">In any unit on which the members agree, such as money or minutes. The lowest wins. Null declines.</param>
/// <param name="Reason">A note for the history of the group.</param>
public sealed record Bid(double? Price = null, string? Reason = null)
{
    public static Bid Offer(double price) => new(price);

    public static Bid Decline(string reason = "") => new(Reason: reason);
}
