using AgentNet.Gateway.Access;
using AgentNet.Gateway.Audit;
using AgentNet.Gateway.Tenants;
using AgentNet.Replays;

namespace AgentNet.Gateway.Replays;

/// <summary>Runs stored tasks again. A replay shows their content, so it needs the same permission as their steps.</summary>
internal static class ReplayEndpoints
{
    public static void MapReplays(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("tasks", Permission.Operate).ForTenants();
        api.MapPost("/replays", StartAsync)
            .WithSummary("Starts a task that asks a model again what stored tasks have asked. Tools answer from the record, and never run.")
            .Accepts<ReplayBody>("application/json", "*/*")
            .Produces<ReplayReport>(StatusCodes.Status201Created).ProducesProblem(StatusCodes.Status409Conflict);
        api.MapGet("/replays/{id}", GetAsync).Requires(Permission.Operate).AuditReads()
            .WithSummary("Returns the results of a replay so far, beside the original answers.")
            .ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static async Task<IResult> StartAsync(HttpContext http, ReplayClient replays)
    {
        _ = Query.Of(http);
        var body = await GatewayJson.ReadAsync<ReplayBody>(http);
        if (body.Capability is not { Length: > 0 } capability) throw new AgentNetException("invalid-request", "Name the capability whose tasks to replay.");

        var since = ReplayClient.UsualSince;
        if (body.Since is { } text && !Duration.TryParse(text, out since)) throw new AgentNetException("invalid-request", $"since is '{text}'. {Duration.Advice}");

        http.User.RequireCapability(capability);
        var plan = new ReplayPlan(capability) { Model = body.Model, Instructions = body.Instructions, UsesCurrentBuild = body.CurrentBuild };
        var id = await replays.StartAsync(
            plan, since, body.Limit ?? ReplayClient.UsualLimit, body.Budget?.ToMessage(), http.User.Identity?.Name ?? "", http.RequestAborted);
        return GatewayJson.Answer(await GetAsync(id, http, replays), StatusCodes.Status201Created);
    }

    private static Task<ReplayReport> GetAsync(string id, HttpContext http, ReplayClient replays) => replays.GetAsync(id, http.User.MayUse, http.RequestAborted);
}
