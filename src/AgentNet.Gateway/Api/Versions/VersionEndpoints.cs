using AgentNet.AI.Evaluation.Scores;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using AgentNet.Node.Versions;

namespace AgentNet.Gateway.Api.Versions;

/// <summary>Shows the versions of programs, and lets operators decide which of them get work.</summary>
internal static class VersionEndpoints
{
    public static void MapVersions(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("cluster", Permission.Operate);
        api.MapGet("/versions", async (VersionClient versions, ScoreStore scores, CancellationToken stop) =>
                VersionList.Of(await versions.ReadAsync(stop), await scores.SumAsync(DateTimeOffset.UnixEpoch, stop)))
            .WithSummary("Lists the versions of programs, whether they are still needed, and their statistics for each capability.");
        api.MapPost("/versions/{service}/{version}/share", ShareAsync)
            .WithSummary("Gives a version a share of new work, and withdraws it if it is clearly worse. 100 percent ends the rollout.")
            .Accepts<ShareBody>("application/json");
        api.MapPost("/versions/{service}/{version}/withdraw", (string service, string version, VersionClient versions, CancellationToken stop) =>
                ChangeAsync(versions, new ChangeRollout { Service = service, Version = version, State = RolloutState.Withdrawn }, stop))
            .WithSummary("Gives a version no new work. It finishes the tasks that it keeps.");
        api.MapPost("/versions/{service}/{version}/retire", (string service, string version, VersionClient versions, CancellationToken stop) =>
                ChangeAsync(versions, new ChangeRollout { Service = service, Version = version, State = RolloutState.Retired }, stop))
            .WithSummary("Gives a version no new work, and lets other versions continue the tasks that it keeps.");
    }

    private static async Task<VersionList> ShareAsync(string service, string version, HttpContext http, VersionClient versions)
    {
        var percent = (await GatewayJson.ReadAsync<ShareBody>(http)).Percent;
        var change = new ChangeRollout { Service = service, Version = version, State = RolloutState.Sharing, Share = percent };
        return await ChangeAsync(versions, change, http.RequestAborted);
    }

    private static async Task<VersionList> ChangeAsync(VersionClient versions, ChangeRollout change, CancellationToken cancellationToken) =>
        VersionList.Of(await versions.ChangeAsync(change, cancellationToken), []);
}

/// <summary>The share of new work that a version gets, from 0 to 100.</summary>
internal sealed record ShareBody(int Percent);
