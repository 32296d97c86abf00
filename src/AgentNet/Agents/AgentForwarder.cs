using AgentNet.Agents;

namespace AgentNet.Messaging;

/// <summary>The actor /user/agents/NAME, which passes on to its agent what other actors send it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentForwarder : ReceiveActor
{
    public AgentForwarder(string agent, MessageClient messages)
    {
        var door = new AgentDoor(messages);
        ReceiveAny(message => door.Forward(agent, message, Sender, Self));
    }
}
