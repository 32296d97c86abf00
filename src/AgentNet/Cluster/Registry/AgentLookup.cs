using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Registry;

/// <summary>Finds the description of an agent by its name or one of its capabilities. Those of this program are known before they are registered.</summary>
internal sealed class AgentLookup(AgentRegistry registry, AgentCatalog catalog, DescriptorStore descriptors)
{
    public async ValueTask<AgentDescriptor?> FindAsync(string name, CancellationToken cancellationToken)
    {
        var own = catalog.Agents.FirstOrDefault(one => one.Find(name) is not null) ?? catalog.Agents.FirstOrDefault(one => one.Name == name);
        if (own is not null) return own.Descriptor;

        if (FindRegistered() is null) await registry.Expected.WaitAsync(name, cancellationToken);
        return FindRegistered() is { } agent ? await descriptors.GetAsync(agent, cancellationToken) : null;

        RegisteredAgent? FindRegistered() => registry.View.Offering(name).FirstOrDefault() ?? registry.View.FindPool(name);
    }

    public bool IsWorker(AgentDescriptor agent) => registry.View.FindPool(agent.Name) is { IsWorker: true };
}
