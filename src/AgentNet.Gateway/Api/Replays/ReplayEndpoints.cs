using AgentNet.AI.Evaluation.Replays;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Api.Replays;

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
        api.MapGet("/balancing/simulation", SimulateAsync).Requires(Permission.Operate).ForNetwork()
            .WithQuery(
                ApiParameter.Text("capability", "The capability whose completed tasks arrive again."),
                ApiParameter.Text("strategy", "The balancing strategy to compare with the present one."),
                ApiParameter.Text("since", "The age of the oldest task. The default is 7d."),
                ApiParameter.Number("limit", $"The number of tasks, the newest first. The default and the maximum is {BalancingComparer.MaxTasks}."))
            .WithSummary("Simulates a balancing strategy over recorded arrivals and run times. No task runs.")
            .ProducesProblem(StatusCodes.Status409Conflict);
    }

    private static Task<BalancingComparison> SimulateAsync(HttpContext http, BalancingComparer comparer)
    {
        var query = Query.Of(http);
        var (capability, strategy) = (query.Text("capability"), query.Text("strategy"));
        if (capability == "" || strategy == "") throw Query.Invalid("Name both, as in ?capability=translate&strategy=round-robin.");

        var limit = (int)query.Number("limit", BalancingComparer.MaxTasks, min: 1, max: BalancingComparer.MaxTasks);
        return comparer.CompareAsync(capability, strategy, query.Duration("since") ?? ReplayClient.UsualSince, limit, http.RequestAborted);
    }

    private static async Task<IResult> StartAsync(HttpContext http, ReplayClient replays)
    {
        _ = Query.Of(http);
        var body = await GatewayJson.ReadAsync<ReplayBody>(http);
        if (body.Capability is not { Length: > 0 } capability) throw new AgentNetException("invalid-request", "Name the capability whose tasks to replay.");

        var since = ReplayClient.UsualSince;
        if (body.Since is { } text && !Duration.TryParse(text, out since))
            throw new AgentNetException("invalid-request", $"since is '{text}'. {Duration.Advice}");

        http.User.RequireCapability(capability);
        var plan = new ReplayPlan(capability) { Model = body.Model, Instructions = body.Instructions, UsesCurrentBuild = body.CurrentBuild };
        var id = await replays.StartAsync(
            plan, since, body.Limit ?? ReplayClient.UsualLimit, body.Budget?.ToMessage(), http.User.Identity?.Name ?? "", http.RequestAborted);
        return GatewayJson.Answer(await GetAsync(id, http, replays), StatusCodes.Status201Created);
    }

    private static Task<ReplayReport> GetAsync(string id, HttpContext http, ReplayClient replays) =>
        replays.GetAsync(id, http.User.MayUse, http.RequestAborted);
}
