using System.Security.Claims;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Mcp;
using AgentNet.Gateway.Protocols.A2A;

namespace AgentNet.Gateway.Access;

/// <summary>
/// Limits each client to <see cref="GatewayOptions.RequestsPerSecond"/>, so that no client can block the others. It applies to the endpoints that have
/// it as metadata. The rate limiter of ASP.NET Core would wake an idle node ten times a second.
/// </summary>
internal sealed class RequestLimit(GatewayOptions options, TimeProvider clock)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, long> _requests = [];
    private long _countedSince;

    public Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        // A node without keys has no limit: it serves only programs on its own machine, which could also stop it.
        // People are counted later, each on their own.
        var isCounted = options.HasSignIn && http.GetEndpoint()?.Metadata.GetMetadata<RequestLimit>() is not null && PersonIdentity.Of(http.User) is null;
        return !isCounted || TryCount(ClientOf(http)) ? next(http) : RefuseAsync(http, options.RequestsPerSecond);
    }

    /// <summary>Applies <see cref="GatewayOptions.RequestsPerSecondOfPerson"/>.</summary>
    public Task InvokeForPersonAsync(HttpContext http, string person, RequestDelegate next) =>
        TryCountUpTo($"person\n{http.User.Tenant()}\n{person}", options.RequestsPerSecondOfPerson)
            ? next(http)
            : RefuseAsync(http, options.RequestsPerSecondOfPerson);

    /// <summary>Limits each address, for a route that other machines may call although the node has no keys.</summary>
    public Task InvokeForAddressAsync(HttpContext http, RequestDelegate next) =>
        TryCount($"{http.Connection.RemoteIpAddress}") ? next(http) : RefuseAsync(http, options.RequestsPerSecond);

    /// <summary>Refuses a request that the client may repeat after some seconds.</summary>
    public static Task RefuseForAsync(HttpContext http, long seconds, Problem problem)
    {
        http.RequestServices.GetRequiredService<ClientRefusals>().Count(http.User);
        http.Response.Headers.RetryAfter = $"{seconds}";
        return Answer(MappedRoutes.Of(http).Below(http.Request.Path), problem).ExecuteAsync(http);
    }

    private static Task RefuseAsync(HttpContext http, int limit) => RefuseForAsync(http, seconds: 1, new Problem(
        "too-many-requests", $"You have made more than {limit} requests in a second. Wait for a second, and submit many tasks as a batch."));

    /// <summary>Counts a request, and returns whether the client is within its limit.</summary>
    internal bool TryCount(string client) => TryCountUpTo(client, options.RequestsPerSecond);

    private bool TryCountUpTo(string client, int limit)
    {
        lock (_requests)
        {
            if (clock.GetElapsedTime(_countedSince) >= Second)
            {
                _requests.Clear();
                _countedSince = clock.GetTimestamp();
            }

            return (_requests[client] = _requests.GetValueOrDefault(client) + 1) <= limit;
        }
    }

    /// <summary>Identifies a client by the subject of its token, since people may have the same name, or else by its key, or by its address if it has not signed in.</summary>
    private static string ClientOf(HttpContext http) => http.User.Identity is { IsAuthenticated: true } client
        ? http.User.FindFirst(ClaimTypes.NameIdentifier)?.Value ?? client.Name ?? http.Request.Headers.Authorization.ToString()
        : $"{http.Connection.RemoteIpAddress}";

    /// <summary>Answers with problem details, or with a JSON-RPC error for clients of MCP and A2A.</summary>
    private static IResult Answer(PathString path, Problem refusal)
    {
        if (!path.StartsWithSegments(McpHosting.Path) && !path.StartsWithSegments(AgentAddress.NetworkPath)) return ProblemFilter.Answer(refusal);

        var error = A2AError.Of(refusal).ToHttp();
        (error["jsonrpc"], error["id"]) = ("2.0", null);
        return Results.Json(error, statusCode: StatusCodes.Status429TooManyRequests);
    }
}
