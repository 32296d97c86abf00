using AgentNet.Common.Tenants;

namespace AgentNet.Gateway.Access;

/// <summary>What a client may do. Its role decides, see <see cref="Roles"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Permission
{
    /// <summary>See everything.</summary>
    Read,

    /// <summary>Give work to agents: tasks, messages, answers, groups and shared state.</summary>
    Use,

    /// <summary>Do tasks as a worker, or register a service that does.</summary>
    Work,

    /// <summary>Manage agents and nodes: pause, scale, move, drain, stop.</summary>
    Operate,

    /// <summary>Connect the network to other servers, and approve their tools.</summary>
    Administer,
}
