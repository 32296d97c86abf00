using System.Collections.Concurrent;
using System.Security.Claims;
using System.Text.RegularExpressions;
using AgentNet.Audit;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Threats;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Groups;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Api.Audit;

/// <summary>Records the changes that clients make, and everything that they were not allowed to do.</summary>
internal static partial class RequestAudit
{
    private const string Token = "token";
    private const string OnlyReads = "agentnet:only-reads";

    private static readonly ConcurrentDictionary<(string Method, string Path), string> Actions = [];

    /// <summary>Declares that only refusals of a route are recorded. Ended tasks are in the audit log anyway, and messages change nothing.</summary>
    public static TBuilder AuditOnlyRefusals<TBuilder>(this TBuilder routes)
        where TBuilder : IEndpointConventionBuilder => routes.WithMetadata(new OnlyRefusals());

    /// <summary>Declares that a route is recorded although it only reads.</summary>
    public static RouteHandlerBuilder AuditReads(this RouteHandlerBuilder route) => route.WithMetadata(new RecordedRead());

    /// <summary>Records a request that was answered, unless it has only read something.</summary>
    /// <param name="outcome"><see cref="AuditEntry.Done"/>, or the code of the problem.</param>
    /// <param name="answer">The answer, which has the id of a new agent or group.</param>
    public static void Record(HttpContext http, string outcome, object? answer = null)
    {
        if (IsRefusal(outcome)) http.RequestServices.GetRequiredService<ThreatMonitor>().CountRefusal(http.User, outcome);

        var isChange = !HttpMethods.IsGet(http.Request.Method)
            && http.GetEndpoint()?.Metadata.GetMetadata<OnlyRefusals>() is null
            && RequiredPermission.Of(http) is not Permission.Read
            && !http.Items.ContainsKey(OnlyReads);
        if (!isChange && !IsRefusal(outcome) && http.GetEndpoint()?.Metadata.GetMetadata<RecordedRead>() is null) return;

        var route = http.GetEndpoint() as RouteEndpoint;
        var prefix = route?.Metadata.GetMetadata<MappedRoutes>()?.Prefix ?? "";
        var action = ActionOf(http.Request.Method, route?.RoutePattern.RawText?[prefix.Length..] ?? "");
        http.RequestServices.GetRequiredService<AuditLog>().Record(http.User, action, TargetOf(http.Request.RouteValues, answer), outcome, $"{http.Connection.RemoteIpAddress}");
    }

    /// <summary>Marks a request that changes nothing although it is a POST, such as a dry run.</summary>
    public static void MarkAsRead(HttpContext http) => http.Items[OnlyReads] = null;

    /// <summary>Records what a client has done.</summary>
    /// <param name="action">The path of the API without ids, such as "agents.pause". If it has no verb, the method follows: "state.put".</param>
    public static void Record(this AuditLog audit, ClaimsPrincipal? client, string action, string target, string outcome, string address = "")
    {
        // A client that has not signed in is known only by its address, and could write anything into the path.
        audit.Record(client?.Identity is ClaimsIdentity { IsAuthenticated: true } identity
            ? new AuditEntry(action, target, outcome) { Client = identity.Name ?? "", Tenant = client.Tenant(), Role = identity.FindFirst(identity.RoleClaimType)?.Value ?? "" }
            : new AuditEntry(action, "", outcome) { Client = address });
    }

    internal static string ActionOf(string method, string path) => Actions.GetOrAdd((method, path), static request =>
    {
        var words = Placeholder().Replace(request.Path, "").Split(['/', ':'], StringSplitOptions.RemoveEmptyEntries).Where(word => word != "v1").ToList();
        return string.Join('.', words.Count > 1 && HttpMethods.IsPost(request.Method) ? words : words.Append(request.Method.ToLowerInvariant()));
    });

    private static string TargetOf(RouteValueDictionary path, object? answer) => answer switch
    {
        AgentResource agent when path.Count == 0 => agent.Id,
        GroupResource group when path.Count == 0 => group.Id,
        _ => string.Join('/', path.Where(part => part.Key != Token).Select(part => part.Value)),
    };

    internal static bool IsRefusal(string outcome) => outcome != AuditEntry.Done
        && ProblemCatalog.Find(outcome)?.Status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden or StatusCodes.Status421MisdirectedRequest;

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Placeholder();

    internal sealed record OnlyRefusals;

    private sealed record RecordedRead;
}
