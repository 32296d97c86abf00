using AgentNet.Gateway.Http;
using AgentNet.Gateway.Protocols.A2A;

namespace AgentNet.Gateway.Access;

/// <summary>Tells clients which authority issues tokens for this network (RFC 9728). MCP hosts then ask their user to sign in there.</summary>
internal static class ProtectedResource
{
    private const string Path = "/.well-known/oauth-protected-resource";

    public static void MapProtectedResource(this IEndpointRouteBuilder app, GatewayOptions options)
    {
        if (options.JwtAuthority is not { } authority) return;

        // The path of the resource follows the well-known path.
        app.MapGet($"{Path}/{{**resource}}", (HttpContext http, string? resource) =>
        {
            var metadata = new Dictionary<string, object>
            {
                ["resource"] = $"{AgentAddress.Of(http, options).Network}/{resource}".TrimEnd('/'),
                ["authorization_servers"] = new[] { authority.OriginalString },
                ["bearer_methods_supported"] = new[] { "header" },
                ["resource_name"] = "AkkaAgentNet",
            };
            if (options.Scopes is [_, ..] scopes) metadata["scopes_supported"] = scopes;
            return Results.Json(metadata);
        }).ExcludeFromDescription();
    }

    /// <summary>Returns the header WWW-Authenticate for a client that has not signed in.</summary>
    public static string Challenge(HttpContext http, GatewayOptions options)
    {
        if (options.JwtAuthority is null) return "Bearer";

        var scope = options.Scopes is [_, ..] scopes ? $", scope=\"{string.Join(' ', scopes)}\"" : "";
        var error = http.Request.Headers.Authorization.Count > 0 ? ", error=\"invalid_token\"" : "";
        var resource = MappedRoutes.Of(http).Below(http.Request.Path);
        return $"Bearer resource_metadata=\"{AgentAddress.Of(http, options).Network}{Path}{resource}\"{scope}{error}";
    }
}
