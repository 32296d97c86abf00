using AgentNet.Common;
using AgentNet.Diagnosis;
using Akka.Actor;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Access.DataProtection;

/// <summary>Reports a login with cookies that only the machine which has issued them can read.</summary>
internal sealed class UnsharedKeys(
    [OfNode] ActorSystem system, IOptions<AuthenticationOptions> authentication, IOptions<KeyManagementOptions> keys, IConfiguration configuration)
{
    // Azure App Service shares the default folder between its instances.
    private bool AreLocal => keys.Value.XmlRepository is null && configuration["WEBSITE_INSTANCE_ID"] is null;

    private bool HasCookies => authentication.Value.Schemes.Any(scheme => typeof(CookieAuthenticationHandler).IsAssignableFrom(scheme.HandlerType));

    public Finding? Find()
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var service = NodeId.ServiceOf(cluster.SelfMember);
        var machines = cluster.State.Members.Where(node => NodeId.ServiceOf(node) == service).DistinctBy(node => node.Address.Host).Count();
        return machines > 1 && HasCookies && AreLocal
            ? new Finding(
                "cookie-keys-unshared", "access", FindingLevel.Warning, service,
                $"{service} runs on {machines} machines, and has no shared keys for its login cookies",
                "Users are signed out when they reach another machine, and after each update of a container. "
                + "Add builder.Services.AddDataProtection().PersistKeysToAgentNet() to the program.")
            : null;
    }
}
