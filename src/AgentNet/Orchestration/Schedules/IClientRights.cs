using AgentNet.Messages;

namespace AgentNet.Schedules;

/// <summary>Knows what the clients of the network may do now. Nodes with an HTTP interface have one.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClientRights
{
    /// <summary>Gives a scheduled task the rights that its client has now.</summary>
    /// <param name="subject">See <see cref="Schedule.Subject"/>.</param>
    /// <exception cref="AgentNetException">The client no longer exists, or may no longer submit the task.</exception>
    void Apply(TaskRequest task, string subject);
}
