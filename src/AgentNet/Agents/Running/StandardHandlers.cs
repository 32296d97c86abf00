using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;
using AgentNet.Tenants;

namespace AgentNet.Agents.Running;

/// <summary>Answers the <see cref="StandardMessages"/> for agents that have no handler of their own.</summary>
[Agent("standard")]
internal sealed class StandardHandlers(AgentRegistry registry, AgentCatalog catalog, DescriptorStore descriptors, AgentNetOptions options)
{
    public static readonly AgentDefinition Definition = AgentDefinition.Of<StandardHandlers>();

    [MessageHandler(StandardMessages.Ping)]
    public string Ping() => "pong";

    [MessageHandler(StandardMessages.Status)]
    public AgentState GetStatus(MessageContext context) => registry.View.Find(context.AgentId) is { } agent
        ? new AgentState(agent.Id, registry.StatusOf(agent), registry.NodeNameOf(agent))
        : new AgentState(Tenant.Current.LeaveAgent(context.AgentId), AgentStatus.Active, options.Name);

    [MessageHandler(StandardMessages.Capabilities)]
    public async Task<IEnumerable<Offer>> GetCapabilitiesAsync(MessageContext context)
    {
        var descriptor = catalog.Find(context.AgentId)?.Descriptor ?? await descriptors.GetAsync(registry.View.Find(context.AgentId)!);
        return descriptor.Capabilities.Select(one => new Offer(one.Name, one.Description, AgentJson.TryParse(one.InputSchema), AgentJson.TryParse(one.OutputSchema)));
    }

    [MessageHandler(GroupInvitation.MessageType)]
    public bool Accept() => true;

    public sealed record AgentState(string AgentId, AgentStatus Status, string? Node);

    public sealed record Offer(string Name, string Description, JsonNode? InputSchema, JsonNode? OutputSchema);
}
