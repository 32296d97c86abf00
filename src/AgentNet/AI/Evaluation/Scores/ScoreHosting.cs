using AgentNet.Common;
using AgentNet.Scores;

namespace AgentNet.AI.Evaluation.Scores;

internal static class ScoreHosting
{
    public static IServiceCollection AddScores(this IServiceCollection services) => services
        .AddSingleton<ScoreStore>()
        .AddSingleton(provider => new ScoreClient(provider))
        .AddLeaderJob<ScoreCleaner>();
}
