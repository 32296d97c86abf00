using System.Collections.Concurrent;
using System.Security.Claims;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Access;

/// <summary>Runs each request within the limits of its client, which the library applies to results and questions on every route.</summary>
internal sealed class NarrowKeys(AgentNetOptions options, ILogger<NarrowKeys> logger)
{
    private readonly ConcurrentDictionary<(string Client, string Deed), bool> _warned = [];

    public KeyLimits Of(ClaimsPrincipal? client)
    {
        var name = client?.Identity?.Name ?? "";
        var capabilities = client.HasLimitedCapabilities() ? ValuesOf(ClientClaims.CapabilityType).ToHashSet() : null;

        // The inbox knows the roles of a person.
        var roles = PersonIdentity.Of(client) is not null || client.May(Permission.Administer) ? null : ValuesOf(ClientClaims.AnswersForType).ToList();
        return new KeyLimits(name, capabilities, roles, options.Has(Change.KeysAreNarrow) ? null : Warn);

        IEnumerable<string> ValuesOf(string type) => client?.FindAll(type).Select(claim => claim.Value) ?? [];

        void Warn(string deed)
        {
            if (_warned.TryAdd((name, deed), true))
                logger.LogWarning("The client '{Client}' {Deed}. The defaults of 0.5 refuse that: see \"Narrow keys\" in docs/security.md.", name, deed);
        }
    }
}
