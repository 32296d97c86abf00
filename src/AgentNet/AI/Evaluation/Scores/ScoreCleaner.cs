using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.AI.Evaluation.Scores;

/// <summary>Deletes the scores of expired tasks.</summary>
internal sealed class ScoreCleaner(ScoreStore scores, Database database, AgentNetOptions options) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromHours(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (await database.GetExpiryTimeAsync(cancellationToken) is { } now) await scores.DeleteAsync(now - options.Tasks.Retention, cancellationToken);
    }
}
