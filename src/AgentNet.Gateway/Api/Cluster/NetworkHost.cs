using AgentNet.Common;
using AgentNet.Joining;
using Akka.Actor;

namespace AgentNet.Gateway.Cluster;

/// <summary>Gives other nodes what they need to join this network.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkHost([OfNode] ActorSystem system, AgentCatalog catalog, AgentRegistry registry, Database database, AgentNetOptions options)
{
    /// <param name="isLocal">Whether the other node is on this machine, and can open the same files.</param>
    public NetworkInvitation Invite(bool isLocal)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var services = cluster.State.Members.Select(member => (Name: NodeId.ServiceOf(member), member.AppVersion.Version)).Distinct().ToList();
        return new NetworkInvitation(
            $"{cluster.SelfAddress.Host}:{cluster.SelfAddress.Port}",
            database.StoreId,
            isLocal && database.IsLocal ? Path.GetFullPath(options.DataFolder) : null,
            [.. cluster.State.Members.Select(NodeId.NameOf)],
            [.. services.Select(service => new KnownService(service.Name, service.Version, [.. AgentsOf(service.Name, service.Version).Order(StringComparer.Ordinal)]))]);

        IEnumerable<string> AgentsOf(string service, string version)
        {
            if (service == options.Service && version == options.Version) return catalog.Agents.Select(agent => agent.Name);

            // During an update the registry does not show which version has which agents.
            var isUpdating = services.Count(other => other.Name == service) > 1;
            return isUpdating ? [] : registry.View.Agents.Where(agent => agent.Service == service).Select(agent => agent.Name).Distinct();
        }
    }
}
