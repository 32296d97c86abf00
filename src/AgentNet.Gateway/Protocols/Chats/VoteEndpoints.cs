using AgentNet.Gateway.Api.Scores;
using AgentNet.Scores;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>The thumbs up and down below the answers of a chat.</summary>
internal static class VoteEndpoints
{
    private const string Path = "/threads/{thread}/exchanges/{exchange}/vote";

    public static void MapVotes(this ChatRoutes routes)
    {
        routes.Map("GET", Path, GetAsync);
        routes.Map("POST", Path, VoteAsync);
    }

    private static async Task<IResult> GetAsync(ChatRequest request)
    {
        var scores = await request.Get<ScoreClient>().GetAsync(await FindTaskAsync(request), request.Aborted);
        return GatewayJson.Answer(VoteBody.Of(scores.FirstOrDefault(score => score.Name == TaskScore.Vote)?.Value));
    }

    private static async Task<IResult> VoteAsync(ChatRequest request)
    {
        var vote = new VoteBody((await request.ReadBodyAsync()).Text("vote"));
        var isUp = vote.IsUp();
        await request.Get<ScoreClient>().VoteAsync(await FindTaskAsync(request), isUp, request.Aborted);
        return GatewayJson.Answer(vote);
    }

    private static async Task<string> FindTaskAsync(ChatRequest request) =>
        (await new ChatThread(request, request.PathValue("thread")).GetAsync(request.PathValue("exchange"))).TaskId;
}
