namespace AgentNet;

/// <summary>
/// Asks an agent to join a collaboration for one of its capabilities. A method [MessageHandler(GroupInvitation.MessageType)]
/// returns whether the agent accepts. Agents without one accept.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupInvitation(string Group, string Purpose, string Capability)
{
    public const string MessageType = "group-invitation";
}
