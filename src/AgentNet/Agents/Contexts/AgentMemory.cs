using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet;

/// <summary>Values that an agent keeps by name until it deletes them. Its actor stores them, on whatever node it runs.</summary>
public sealed class AgentMemory(string agentId, AgentRegions regions, PayloadStore payloads)
{
    public async Task<T?> GetAsync<T>(string key, CancellationToken cancellationToken = default)
    {
        var recalled = await regions.AskAsync<ValueRemembered>(new RecallValue { AgentId = agentId, Key = key }, cancellationToken);
        return recalled.Value is null ? default : await payloads.ReadAsync<T>(recalled.Value, cancellationToken);
    }

    /// <summary>Returns once the value is stored.</summary>
    public async Task SetAsync<T>(string key, T value, CancellationToken cancellationToken = default)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(value, AgentJson.Options);
        var payload = await payloads.SaveMemoryAsync(agentId, content, cancellationToken);
        await regions.AskAsync<ValueRemembered>(new RememberValue { AgentId = agentId, Key = key, Value = payload }, cancellationToken);
    }

    public Task RemoveAsync(string key, CancellationToken cancellationToken = default) =>
        regions.AskAsync<ValueRemembered>(new RememberValue { AgentId = agentId, Key = key }, cancellationToken);
}
