using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Agents;

/// <summary>Asks the coordinator for room for more agents, if AgentNet:MaxAgents is set. Throws "too-many-agents" if there is none.</summary>
internal sealed class AgentAdmission(TaskClient tasks, AgentNetOptions options)
{
    public Task AdmitWorkerAsync(string id, CancellationToken cancellationToken) => AdmitAsync(id, 1, 1, cancellationToken);

    /// <summary>Returns the largest size up to the wanted one for which there is room.</summary>
    public Task<int> AdmitPoolAsync(string pool, int size, int minSize, CancellationToken cancellationToken) =>
        AdmitAsync($"{pool}-1", size, minSize, cancellationToken);

    private async Task<int> AdmitAsync(string id, int size, int minSize, CancellationToken cancellationToken)
    {
        if (options.MaxAgents is not { } max) return size;

        var request = new AdmitAgents { AgentId = id, Size = size, MinSize = minSize, MaxAgents = max };
        return (await tasks.AskAsync<AgentsAdmitted>(request, cancellationToken)).Size;
    }
}
