using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>The address that an A2A client uses: that of an agent, or of the whole network if Agent is "".</summary>
/// <param name="Network">The address at which clients reach this network, such as https://agents.example.com.</param>
internal sealed record AgentAddress(string Agent, string Network)
{
    public const string NetworkPath = "/a2a";
    public const string AgentPath = "/a2a/agents/{agent}";

    public string Url => Network + (Agent == "" ? NetworkPath : AgentPath.Replace("{agent}", Agent));

    public static AgentAddress Of(HttpContext http, GatewayOptions options)
    {
        // A proxy has decrypted the request, so the client used HTTPS.
        var scheme = options.BehindProxy ? "https" : http.Request.Scheme;
        return new AgentAddress($"{http.GetRouteValue("agent")}", $"{scheme}://{http.Request.Host}{http.Request.PathBase}{MappedRoutes.Of(http).Prefix}");
    }
}
