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

        var agent = registry.View.Offering(name).FirstOrDefault() ?? registry.View.FindPool(name);
        return agent is null ? null : await descriptors.GetAsync(agent, cancellationToken);
    }

    public bool IsWorker(AgentDescriptor agent) => registry.View.FindPool(agent.Name) is { IsWorker: true };
}
