using AgentNet.Common;

namespace AgentNet.Gateway.Http;

/// <summary>Refuses requests while the node waits for its store. Otherwise some routes would answer from an empty registry.</summary>
internal static class WaitRefusal
{
    /// <summary>Call it before other conventions that wrap the endpoints, so that they identify the client first.</summary>
    public static RouteGroupBuilder RefuseWhileWaiting(this RouteGroupBuilder endpoints)
    {
        ((IEndpointConventionBuilder)endpoints).Finally(endpoint =>
        {
            var wait = endpoint.ApplicationServices.GetRequiredService<NodeWait>();
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = http => wait.Refusal is { } refusal ? ProblemFilter.Answer(refusal).ExecuteAsync(http) : next(http);
        });
        return endpoints;
    }
}
