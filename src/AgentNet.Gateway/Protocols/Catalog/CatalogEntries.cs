using System.Text.Json.Nodes;
using AgentNet.Gateway.Protocols.A2A;

namespace AgentNet.Gateway.Protocols.Catalog;

/// <summary>Creates the entries of the catalogue: the protocols of the network, and each of its agents.</summary>
internal sealed class CatalogEntries(AgentRegistry registry, DescriptorStore descriptors, AgentNetOptions node)
{
    private const string AgentCard = "application/a2a-agent-card+json";

    public IEnumerable<JsonObject> OfNetwork(AgentAddress address, string search)
    {
        var card = new JsonObject
        {
            ["$schema"] = "https://static.modelcontextprotocol.io/schemas/v1/server-card.schema.json",
            ["name"] = $"{string.Join('.', DomainOf(address).Split('.').Reverse())}/agentnet",
            ["version"] = node.Version,
            ["description"] = "What the agents of a network can do, as tools.",
            ["remotes"] = new JsonArray(new JsonObject { ["type"] = "streamable-http", ["url"] = $"{address.Network}/mcp" }),
        };
        yield return Describe(address, "network", AgentCard, "All agents of the network behind one address.", ("url", $"{address.Network}/.well-known/agent-card.json"));
        yield return Describe(address, "tools", "application/mcp-server-card+json", "What the agents of the network can do, as tools for language models.", ("data", card));
        yield return Describe(address, "search", "application/ai-registry+json", "Finds agents by what they can do.", ("url", search));
    }

    public async Task<List<JsonObject>> OfAgentsAsync(AgentAddress address, CancellationToken cancellationToken)
    {
        var entries = new List<JsonObject>();
        foreach (var agent in registry.View.Agents.DistinctBy(agent => agent.Name).OrderBy(agent => agent.Name, StringComparer.Ordinal))
        {
            var capabilities = (await descriptors.GetAsync(agent, cancellationToken)).Capabilities.Where(one => !RegistryView.IsInternal(one.Name)).ToList();
            if (capabilities.Count == 0) continue;

            var entry = Describe(address, agent.Name, AgentCard, string.Join(' ', capabilities.Select(one => one.Description)).Trim(), ("url", $"{(address with { Agent = agent.Name }).Url}/.well-known/agent-card.json"), $"agents:{agent.Name}");
            entry["version"] = agent.Version;
            entry["tags"] = new JsonArray([.. agent.Tags.Select(tag => JsonValue.Create(tag))]);
            entry["capabilities"] = new JsonArray([.. capabilities.Select(one => JsonValue.Create(one.Name))]);
            entry["metadata"] = new JsonObject { ["status"] = $"{registry.StatusOf(agent)}".ToLowerInvariant() };
            entries.Add(entry);
        }

        return entries;
    }

    private static JsonObject Describe(AgentAddress address, string name, string type, string description, (string Name, JsonNode Value) content, string? id = null) => new()
    {
        ["identifier"] = $"urn:air:{DomainOf(address)}:agentnet:{id ?? name}",
        ["displayName"] = name,
        ["type"] = type,
        ["description"] = description,
        [content.Name] = content.Value,
    };

    private static string DomainOf(AgentAddress address) => new Uri(address.Network).Host;
}
