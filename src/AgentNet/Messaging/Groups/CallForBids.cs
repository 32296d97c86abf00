namespace AgentNet;

/// <summary>Asks a member at what price it would do a task. A method [MessageHandler(CallForBids.MessageType)] returns a <see cref="Bid"/>.</summary>
public sealed record CallForBids(string Group, string Call, string Capability, JsonElement? Input = null)
{
    public const string MessageType = "call-for-bids";
}
