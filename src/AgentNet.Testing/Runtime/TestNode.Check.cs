using AgentNet.Node.Updates;
using AgentNet.Registry;

namespace AgentNet.Testing.Runtime;

/// <summary>Gives the check of an update what a real node has in its journals.</summary>
internal sealed partial class TestNode : ILiveNetwork
{
    public Task<Dictionary<string, TaskInfo>> ReadTasksAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var tasks = _loop.Tasks.OpenTasks.Select(task => task.Info).Concat(_loop.Unstored.All).DistinctBy(task => task.Request.Id);
            return Task.FromResult(tasks.ToDictionary(task => task.Request.Id, task => task.Clone()));
        }
    }

    public Task<List<RegisteredAgent>> ReadRegistryAsync() => Task.FromResult(services.GetRequiredService<AgentRegistry>().View.Agents.ToList());

    public Task<AgentState> ReadAgentAsync(string agentId)
    {
        var copy = new AgentState();
        lock (_lock) copy.Restore(MemoryOf(agentId).ToSnapshot());
        return Task.FromResult(copy);
    }

    public Task<List<string>> ListConversationsAsync(CancellationToken cancellationToken)
    {
        lock (_lock) return Task.FromResult(_memories.Keys.Where(id => AgentId.IsConversation(id) && !_memories[id].IsEmpty).ToList());
    }
}
