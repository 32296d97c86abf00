using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using AgentNet.Agents;
using AgentNet.Common;

namespace AgentNet.Joining;

/// <summary>The information that another node needs to join the network.</summary>
/// <param name="Seed">The address of a node in the cluster, as HOST:PORT.</param>
/// <param name="StoreId">The id of the store, which all nodes share.</param>
/// <param name="DataFolder">The folder of the store, for nodes on the same machine; null if the store is on a database server.</param>
/// <param name="Nodes">The names of all nodes. A new node needs another one.</param>
/// <param name="Services">The programs of the network.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkInvitation(
    string Seed, string StoreId, string? DataFolder, IReadOnlyList<string> Nodes, IReadOnlyList<KnownService> Services)
{
    private static readonly TimeSpan TimeToRegister = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>Asks the node named by <see cref="AgentNetOptions.Join"/>, and fills in what this node needs to join it.</summary>
    /// <param name="trust">The authorities that may have issued that node's certificate; null for those that the machine trusts.</param>
    public static async Task<NetworkInvitation> AcceptAsync(AgentNetOptions options, AgentCatalog catalog, X509ChainPolicy? trust)
    {
        if (options.Join!.OriginalString == AgentNetOptions.LocalNetwork)
        {
            options.Join = LocalNode.FindNewest()?.Url ?? throw new AgentNetException(
                "join-failed", LocalNode.ExplainMissingApi() ?? "No node of yours runs on this machine. Start one, or leave AgentNet:Join out.");
        }

        var invitation = await AskAsync(options, trust);
        for (var clock = Stopwatch.StartNew(); invitation.MayLackAgents(options, catalog) && clock.Elapsed < TimeToRegister; invitation = await AskAsync(options, trust))
            await Task.Delay(AskAgainAfter);

        invitation.CheckService(options, catalog);
        options.Seeds = [invitation.Seed];
        if (options.Database is null)
        {
            options.DataFolder = invitation.DataFolder ?? throw new AgentNetException(
                "store-mismatch", $"The cluster at {options.Join} keeps its store in a database server or in its own nodes. Set AgentNet:Database as it is there.");
        }

        // A different program usually has the same default name. It is named after its service instead.
        var isOther = invitation.Services.All(service => service.Name != options.Service);
        var name = isOther && invitation.Nodes.Contains(options.Name) ? options.Name = options.Service : options.Name;
        for (var number = 2; invitation.Nodes.Contains(options.Name); number++) options.Name = $"{name}-{number}";
        return invitation;
    }

    public void CheckStore(string storeId)
    {
        if (storeId != StoreId)
            throw new AgentNetException("store-mismatch", "This node uses another store than the cluster that it is to join. Set AgentNet:Database and AgentNet:DatabaseSchema as they are there.");
    }

    /// <summary>Whether the network knows only some of this program's agents, as it does while another of its nodes starts or stops.</summary>
    private bool MayLackAgents(AgentNetOptions options, AgentCatalog catalog) =>
        Services.FirstOrDefault(service => service.Name == options.Service && service.Version == options.Version) is { Agents.Count: > 0 } known
        && known.Agents.ToHashSet().IsProperSubsetOf(catalog.Agents.Select(agent => agent.Name));

    /// <summary>Checks that all nodes of a service have the same agents, since each of them may have to run any agent of the service.</summary>
    private void CheckService(AgentNetOptions options, AgentCatalog catalog)
    {
        var agents = catalog.Agents.Select(agent => agent.Name).Order(StringComparer.Ordinal).ToList();
        if (Services.FirstOrDefault(service => service.Name != options.Service && service.Agents.Intersect(agents).Any()) is { } other)
        {
            throw new AgentNetException(
                "agent-taken",
                $"The service {other.Name} has {string.Join(", ", other.Agents.Intersect(agents))} already, and a name means the same agent in the whole cluster. "
                + "Add yours under another name, such as AddAgent<Greeter>(\"second-greeter\").");
        }

        var known = Services.FirstOrDefault(service => service.Name == options.Service && service.Version == options.Version);
        if (known is null || known.Agents.Count == 0 || known.Agents.SequenceEqual(agents)) return;

        throw new AgentNetException(
            "service-mismatch",
            $"The cluster has a service {known.Name} {known.Version} with the agents {string.Join(", ", known.Agents)}; this one has {string.Join(", ", agents)}. "
            + "Give this program another AgentNet:Service, or a newer AgentNet:Version when it replaces the other.");
    }

    private static async Task<NetworkInvitation> AskAsync(AgentNetOptions options, X509ChainPolicy? trust)
    {
        using var connections = new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trust } };
        using var http = new HttpClient(connections) { BaseAddress = NodeUrl.RootOf(options.Join!), Timeout = TimeSpan.FromSeconds(10) };
        if (options.JoinKey is not null) http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", options.JoinKey);
        try
        {
            return (await http.GetFromJsonAsync<NetworkInvitation>("v1/network"))!;
        }
        catch (HttpRequestException refused) when (refused.StatusCode is HttpStatusCode.Unauthorized)
        {
            throw new AgentNetException("join-failed", $"The node at {options.Join} requires one of its API keys. Set AgentNet:JoinKey to it.", refused);
        }
        catch (HttpRequestException refused) when (refused.StatusCode is HttpStatusCode.Forbidden)
        {
            throw new AgentNetException(
                "join-failed",
                $"The node at {options.Join} refuses this program. Set AgentNet:JoinKey to one of its Gateway:ApiKeys. "
                + "A node without keys admits only programs on its machine, in Development or with Gateway:AllowWithoutKeys=true.",
                refused);
        }
        catch (Exception other) when (other is HttpRequestException { StatusCode: HttpStatusCode.NotFound } or System.Text.Json.JsonException)
        {
            throw new AgentNetException(
                "join-failed",
                $"The server at {options.Join} does not serve the API of a node there. Correct AgentNet:Join, which needs the prefix of MapAgentNet. "
                + $"If there is none: {LocalNode.MapApiAdvice}",
                other);
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException)
        {
            throw new AgentNetException("join-failed", $"No node of a cluster answers at {options.Join}: {error.Message.TrimEnd('.')}. Start one there, or leave AgentNet:Join out.", error);
        }
    }
}
