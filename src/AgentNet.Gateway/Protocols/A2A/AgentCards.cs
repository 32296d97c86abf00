using System.Text.Json.Nodes;
using A2A;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>Creates the A2A agent cards of the network and its agents.</summary>
internal sealed class AgentCards(AgentRegistry registry, DescriptorStore descriptors, GatewayOptions access, AgentNetOptions node)
{
    /// <summary>The extension that lets a message choose its skill, by the key <see cref="SkillKey"/> in its metadata.</summary>
    public const string SkillExtension = "urn:agentnet:skill";
    public const string SkillKey = "skillId";

    private static readonly List<string> Modes = ["text/plain", "application/json"];

    /// <summary>Creates a card. For clients that have not signed in, it says how to do that, but lists no skills.</summary>
    public async Task<AgentCard> DescribeAsync(AgentAddress address, bool isSignedIn, CancellationToken cancellationToken)
    {
        var (isNetwork, view) = (address.Agent == "", registry.View);
        var agents = (isNetwork ? view.Agents : view.GetPool(address.Agent)).DistinctBy(agent => agent.DescriptorHash).ToList();
        if (!isSignedIn) agents.Clear();
        else if (agents.Count == 0 && !isNetwork) throw new AgentNetException("unknown-agent", $"There is no agent '{address.Agent}'. The card of the cluster lists the skills of all agents.");

        var skills = new SortedDictionary<string, (Capability Capability, IEnumerable<string> Tags)>(StringComparer.Ordinal);
        foreach (var agent in agents)
        {
            foreach (var capability in (await descriptors.GetAsync(agent, cancellationToken)).Capabilities.Where(one => !RegistryView.IsInternal(one.Name)))
                skills.TryAdd(capability.Name, (capability, agent.Tags));
        }

        return new AgentCard
        {
            Name = isNetwork ? "AkkaAgentNet" : address.Agent,
            Description = isNetwork ? "A network of agents. Each task goes to an agent that has the skill and is free." : string.Join(' ', skills.Values.Select(skill => skill.Capability.Description)).Trim(),
            Version = isNetwork || agents.Count == 0 ? node.Version : agents[0].Version,
            SupportedInterfaces = [Interface(ProtocolBindingNames.JsonRpc), Interface(ProtocolBindingNames.HttpJson)],
            Capabilities = new AgentCapabilities
            {
                Streaming = true,
                PushNotifications = true,
                ExtendedAgentCard = access.HasSignIn,
                Extensions = [DescribeExtension(isNetwork ? [] : skills.Values.Select(skill => skill.Capability))],
            },
            DefaultInputModes = Modes,
            DefaultOutputModes = Modes,
            Skills = [.. skills.Values.Select(skill => new AgentSkill
            {
                Id = skill.Capability.Name,
                Name = skill.Capability.Name,
                Description = skill.Capability.Description,
                Tags = [.. skill.Tags],
            })],
            SecuritySchemes = access.HasSignIn ? DescribeSignIn() : null,
            SecurityRequirements = access.HasSignIn ? [.. DescribeSignIn().Keys.Select(Require)] : null,
        };

        SecurityRequirement Require(string scheme) =>
            new() { Schemes = new() { [scheme] = new StringList { List = scheme == "token" ? [.. access.Scopes] : [] } } };
        AgentInterface Interface(string binding) => new() { Url = address.Url, ProtocolBinding = binding, ProtocolVersion = A2AOperations.Version };
    }

    private static AgentExtension DescribeExtension(IEnumerable<Capability> capabilities)
    {
        // A2A has no field for schemas, so this extension contains them. The card of the network omits them, since it would be too large.
        var schemas = capabilities.Where(one => one.InputSchema != "").ToDictionary(one => one.Name, one => JsonNode.Parse(one.InputSchema));
        return new AgentExtension
        {
            Uri = SkillExtension,
            Description = $"Choose the skill for a message in its metadata, as '{SkillKey}'. Without it, a message goes to the skill that its context has used before, or to the one that matches its words.",
            Params = schemas.Count == 0 ? null : JsonSerializer.SerializeToElement(new { inputSchemas = schemas }),
        };
    }

    private Dictionary<string, SecurityScheme> DescribeSignIn()
    {
        var schemes = new Dictionary<string, SecurityScheme>();
        if (access.Keys.Any())
            schemes["key"] = new SecurityScheme { HttpAuthSecurityScheme = new HttpAuthSecurityScheme { Scheme = "Bearer", Description = "One of the keys of this cluster." } };
        if (access.HasCertificates)
            schemes["certificate"] = new SecurityScheme { MtlsSecurityScheme = new() { Description = "The certificate of a client of this cluster." } };
        if (access.JwtAuthority is { } authority)
        {
            schemes["token"] = new SecurityScheme
            {
                OpenIdConnectSecurityScheme = new OpenIdConnectSecurityScheme { OpenIdConnectUrl = $"{authority.OriginalString.TrimEnd('/')}/.well-known/openid-configuration" },
            };
        }

        return schemes;
    }
}
