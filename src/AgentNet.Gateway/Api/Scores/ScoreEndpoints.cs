using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Http;
using AgentNet.Scores;

namespace AgentNet.Gateway.Api.Scores;

/// <summary>Takes and shows the scores of tasks.</summary>
internal static class ScoreEndpoints
{
    public static void MapScores(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("tasks", Permission.Use).ForTenants();
        api.MapGet("/tasks/{id}/scores", GetAsync).ForPeople()
            .WithSummary("Returns the scores of a task, each with its source. A user gets only their own vote.")
            .ProducesProblem(StatusCodes.Status404NotFound);
        api.MapPost("/tasks/{id}/scores", AddAsync).AuditOnlyRefusals()
            .WithSummary("Gives an ended task a score from 0 to 1, whose source is code or model. It replaces a score with the same name.")
            .Accepts<ScoreBody>("application/json", "*/*").ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status409Conflict);
        api.MapPost("/tasks/{id}/vote", VoteAsync).ForPeople().AuditOnlyRefusals()
            .WithSummary("Records the vote of the user who got the answer: up, down, or none to take it back.")
            .Accepts<VoteBody>("application/json", "*/*").ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status409Conflict);
    }

    private static async Task<ScoreList> GetAsync(string id, HttpContext http, ScoreClient scores) => new(await scores.GetAsync(id, http.RequestAborted));

    private static async Task<ScoreList> AddAsync(string id, HttpContext http, TaskClient tasks, ScoreClient scores)
    {
        if (await GatewayJson.ReadAsync<ScoreBody>(http) is not { Name: { } name, Value: { } value, Source: { } source })
            throw new AgentNetException("invalid-request", """Send a score as { "name": "solved", "value": 1, "source": "code" }.""");

        http.User.RequireCapability((await tasks.GetAsync(id, http.RequestAborted)).Request.Capability);
        await scores.AddAsync(id, new TaskScore(name, value, source), http.RequestAborted);
        return await GetAsync(id, http, scores);
    }

    private static async Task<ScoreList> VoteAsync(string id, HttpContext http, TaskClient tasks, ScoreClient scores)
    {
        var isUp = (await GatewayJson.ReadAsync<VoteBody>(http)).IsUp();
        http.User.RequireCapability((await tasks.GetAsync(id, http.RequestAborted)).Request.Capability);
        await scores.VoteAsync(id, isUp, http.RequestAborted);
        return await GetAsync(id, http, scores);
    }

    internal sealed record ScoreBody(string? Name, double? Value, ScoreSource? Source);

    internal sealed record ScoreList(IReadOnlyList<TaskScore> Scores);
}
