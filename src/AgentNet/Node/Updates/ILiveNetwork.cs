using AgentNet.Agents;
using AgentNet.Messages;

namespace AgentNet.Node.Updates;

/// <summary>What the actors of a network have in memory, as a check reads it: from their journals, or from a test network.</summary>
internal interface ILiveNetwork
{
    /// <summary>Returns the tasks that are open, or that the table of tasks does not have yet, by their ids.</summary>
    Task<Dictionary<string, TaskInfo>> ReadTasksAsync(CancellationToken cancellationToken);

    Task<List<RegisteredAgent>> ReadRegistryAsync();

    Task<AgentState> ReadAgentAsync(string agentId);

    /// <summary>Lists the conversations of all tenants.</summary>
    Task<List<string>> ListConversationsAsync(CancellationToken cancellationToken);
}
