using AgentNet.Audit;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Audit;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Api.Audit;

/// <summary>Shows and verifies the audit log. Only operators and clients with full access can read it, and a client with a tenant only the rows of that tenant.</summary>
internal static class AuditEndpoints
{
    public static void MapAudit(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("cluster", Permission.Operate);
        api.MapGet("/audit", FindAsync).Requires(Permission.Operate)
            .WithQuery([
                ApiParameter.Text("action", "An action such as agents.pause, or the beginning of several, such as agents."),
                ApiParameter.Text("target", "What the action was about, such as the id of an agent."),
                ApiParameter.Text("outcome", "done, or the code of an error, such as not-allowed."),
                ApiParameter.Text("client", "The name of a client."),
                ApiParameter.Text("tenant", "The name of a tenant."),
                ApiParameter.Time("since"),
                ApiParameter.Time("until"),
                .. ApiParameter.Page])
            .WithSummary("Lists changes and refusals, newest first: who did what, and how it ended.");
        api.MapGet("/audit/verify", VerifyAsync).Requires(Permission.Operate)
            .WithQuery(ApiParameter.Text("head", "A row that must still exist, as a node has logged it: its number, '-' and its hash."))
            .WithSummary("Verifies the whole audit log, and all stored tasks against it. Names each row and task that is missing or was changed.");
    }

    private static async Task<AuditPageResource> FindAsync(HttpContext http, AuditLog audit)
    {
        var query = Query.Of(http);
        var find = new FindAudit
        {
            Action = query.Text("action"),
            Target = query.Text("target"),
            Outcome = query.Text("outcome"),
            Client = query.Text("client"),
            Tenant = TenantOf(http, query),
            Since = query.Time("since").ToTime(),
            Until = query.Time("until").ToTime(),
            BeforeNumber = query.Number("pageToken", long.MaxValue),
            Limit = query.PageSize(),
        };
        var found = await audit.FindAsync(find, http.RequestAborted);
        return new AuditPageResource([.. found.Select(AuditRowResource.Of)], found.Count < find.Limit ? null : $"{found[^1].Number}");
    }

    private static string TenantOf(HttpContext http, Query query)
    {
        var (own, wanted) = (http.User.Tenant(), query.Text("tenant"));
        if (own == "") return wanted;
        return wanted == "" || wanted == own ? own : throw Query.Invalid($"tenant is '{wanted}', and this client sees only '{own}'.");
    }

    private static Task<AuditReport> VerifyAsync(HttpContext http, AuditLog audit) => http.User.Tenant() == ""
        ? audit.VerifyAsync(Query.Of(http).Text("head"), http.RequestAborted)
        : throw new AgentNetException("not-allowed", "The audit log contains the rows of all tenants, so only a client without a tenant can verify it.");
}
