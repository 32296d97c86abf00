using AgentNet.Gateway.Access.Threats;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Access;

/// <summary>Lists, blocks and unblocks the clients of the API.</summary>
internal static class ClientEndpoints
{
    public static void MapClients(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("clients", Permission.Administer);
        api.MapGet("/clients", ListAsync).Requires(Permission.Administer)
            .WithSummary("Lists the clients with a name, and how many of their requests were refused since the cluster started.");
        api.MapPost("/clients/{name}/block", BlockAsync)
            .WithSummary("Blocks a client on all nodes. Its open requests, streams and WebSockets end at once.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapPost("/clients/{name}/unblock", UnblockAsync)
            .WithSummary("Admits a blocked client again.").ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static async Task<IEnumerable<ClientResource>> ListAsync(
        ClientBlocks blocks, ClientRefusals refusals, ThreatMonitor threats, GatewayOptions options, CancellationToken stop)
    {
        HashSet<string> blocked = [.. await blocks.ListAsync(stop), .. threats.ListSuspended()];
        var refused = await refusals.SumAsync(stop);
        return from name in options.Clients.Keys.Union(blocked).Order(StringComparer.Ordinal)
            let client = options.Clients.GetValueOrDefault(name)
            select new ClientResource(name, client?.Role, client?.Tenant.OrNull(), client?.May, blocked.Contains(name), refused.GetValueOrDefault(name));
    }

    private static async Task<ClientResource> BlockAsync(
        string name, HttpContext http, ClientBlocks blocks, ClientRefusals refusals, ThreatMonitor threats, GatewayOptions options)
    {
        if (name == http.User.Identity?.Name) throw new AgentNetException("invalid-request", $"'{name}' sends this request, and could not unblock itself. Use the key of another client.");

        // The settings do not contain the names of people who sign in with tokens.
        if (options.JwtAuthority is null && !options.Clients.ContainsKey(name)) throw Unknown(name, options.Clients.Keys);

        await blocks.BlockAsync(name, http.User.Identity?.Name, http.RequestAborted);
        return (await ListAsync(blocks, refusals, threats, options, http.RequestAborted)).Single(client => client.Name == name);
    }

    private static async Task<ClientResource> UnblockAsync(
        string name, ClientBlocks blocks, ClientRefusals refusals, ThreatMonitor threats, GatewayOptions options, CancellationToken stop)
    {
        var known = (await ListAsync(blocks, refusals, threats, options, stop)).ToList();
        var client = known.Find(client => client.Name == name) ?? throw Unknown(name, known.Select(client => client.Name));
        await blocks.UnblockAsync(name, stop);
        threats.EndSuspension(name);
        return client with { IsBlocked = false };
    }

    private static AgentNetException Unknown(string name, IEnumerable<string> known) =>
        new("unknown-client", $"There is no client '{name}'. {(known.Any() ? $"There is {string.Join(", ", known)}" : "Gateway:Clients has none")}.");
}

/// <summary>A client with a name. One that is only known by its tokens has no role here.</summary>
/// <param name="May">The capabilities that it may use and offer; empty for all.</param>
/// <param name="Refused">The number of requests that were refused to it, on all nodes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClientResource(string Name, string? Role, string? Tenant, IReadOnlyList<string>? May, bool IsBlocked, long Refused);
