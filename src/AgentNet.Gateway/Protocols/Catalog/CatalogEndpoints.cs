using System.Text.Json.Nodes;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Protocols.A2A;
using Microsoft.AspNetCore.Authentication;

namespace AgentNet.Gateway.Protocols.Catalog;

/// <summary>Lets search engines for agents find this network and its agents, by AI Catalog and Agentic Resource Discovery (ARD).</summary>
internal static class CatalogEndpoints
{
    private const string Path = "/catalog";

    // The first release of AI Catalog is 0.9, and its specification does not accept "1.0" for that. The first schema of ARD required "1.0", but since its
    // version 0.91 ARD reads only the entries. So "0.9" is right for both.
    private const string SpecVersion = "0.9";

    public static void AddCatalog(this IServiceCollection services) => services.AddSingleton<CatalogEntries>();

    public static void MapCatalog(this IEndpointRouteBuilder app)
    {
        app.MapGet("/.well-known/ai-catalog.json", GetAsync).ExcludeFromDescription();
        app.MapGet("/.well-known/ard.json", GetAsync).ExcludeFromDescription();
        app.MapPost($"{Path}/search", SearchAsync).AddEndpointFilter<ProblemFilter>().ExcludeFromDescription().Requires(Permission.Read).RequireAccess();
    }

    /// <summary>Returns the catalogue. Clients that have not signed in learn how to reach the network, but not which agents it has.</summary>
    private static async Task<IResult> GetAsync(HttpContext http, CatalogEntries entries, GatewayOptions options)
    {
        var isSignedIn = (await http.AuthenticateAsync(AccessHandler.SchemeName)).Principal is { } client && PersonIdentity.Of(client) is null;
        var address = AgentAddress.Of(http, options);
        http.Response.Headers.Vary = "Authorization";
        return Results.Json(new JsonObject
        {
            ["specVersion"] = SpecVersion,
            ["host"] = new JsonObject { ["displayName"] = "AkkaAgentNet" },
            ["entries"] = new JsonArray([.. entries.OfNetwork(address, $"{address.Network}{Path}"), .. isSignedIn ? await entries.OfAgentsAsync(address, http.RequestAborted) : []]),
        }, GatewayJson.Options, "application/ai-catalog+json");
    }

    private static async Task<IResult> SearchAsync(HttpContext http, CatalogEntries entries, CapabilitySearch capabilities, GatewayOptions options)
    {
        var request = await GatewayJson.ReadAsync<SearchBody>(http);
        if (string.IsNullOrWhiteSpace(request.Query?.Text)) throw new AgentNetException("invalid-request", "query.text is missing. Say in plain words what you look for.");
        if (request.PageSize is < 1 or > 100) throw new AgentNetException("invalid-request", $"pageSize is {request.PageSize}. Use 1 to 100.");
        if (!int.TryParse(request.PageToken ?? "0", out var skip)) throw new AgentNetException("invalid-request", $"'{request.PageToken}' is not a page token. Use the pageToken of the previous page.");

        // The score of an agent is that of its best capability.
        var (found, _) = await capabilities.RankAsync(request.Query.Text, http.RequestAborted);
        var best = found.SelectMany(one => one.Agents, (one, agent) => (Agent: agent, one.Score)).Where(one => one.Score > 0).DistinctBy(one => one.Agent).ToDictionary(one => one.Agent, one => one.Score);
        var address = AgentAddress.Of(http, options);
        var results = (await entries.OfAgentsAsync(address, http.RequestAborted))
            .Where(entry => best.ContainsKey($"{entry["displayName"]}") && Fits(entry, request.Query.Filter))
            .OrderByDescending(entry => best[$"{entry["displayName"]}"])
            .ToList();
        foreach (var entry in results) (entry["score"], entry["source"]) = (Math.Round(100 * Math.Min(1, best[$"{entry["displayName"]}"])), address.Network);
        return Results.Json(new JsonObject
        {
            ["results"] = new JsonArray([.. results.Skip(skip).Take(request.PageSize)]),
            ["referrals"] = new JsonArray(),
            ["pageToken"] = results.Count > skip + request.PageSize ? $"{skip + request.PageSize}" : null,
        }, GatewayJson.Options);
    }

    /// <summary>Whether an entry has one of the wanted values at each path, such as "tags" or "metadata.status".</summary>
    private static bool Fits(JsonObject entry, Dictionary<string, string[]>? filter) => (filter ?? []).All(one =>
    {
        JsonNode? value = entry;
        foreach (var name in one.Key.Split('.')) value = value is JsonObject parent ? parent[name] : null;
        return (value is JsonArray several ? several : [value?.DeepClone()]).Any(item => one.Value.Contains($"{item}"));
    });

    private sealed record SearchBody(SearchQuery? Query, int PageSize = 10, string? PageToken = null, string? Federation = null);

    private sealed record SearchQuery(string? Text, Dictionary<string, string[]>? Filter = null);
}
