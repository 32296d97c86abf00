using AgentNet.Scores;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Evaluation.Scores;

/// <summary>Code or a model that scores the answers of one capability.</summary>
internal sealed record Scorer(string Capability, Scorer.Function ScoreAsync)
{
    public delegate Task<IEnumerable<TaskScore>> Function(
        IServiceProvider services, IReadOnlyList<ChatMessage> messages, string answer, CancellationToken cancellationToken);

    public static Scorer OfCode(string capability, string name, Func<string, string, double> score) => new(capability, (_, messages, answer, _) =>
    {
        var question = messages.LastOrDefault(message => message.Role == ChatRole.User)?.Text ?? "";
        return Task.FromResult<IEnumerable<TaskScore>>([new TaskScore(name, score(question, answer), ScoreSource.Code)]);
    });

    /// <summary>Runs all scorers that this program has for a capability.</summary>
    public static async Task<List<TaskScore>> RunAllAsync(
        IServiceProvider services, string capability, IReadOnlyList<ChatMessage> messages, string answer, CancellationToken cancellationToken)
    {
        List<TaskScore> scores = [];
        foreach (var scorer in services.GetServices<Scorer>().Where(scorer => scorer.Capability == capability))
            scores.AddRange((await scorer.ScoreAsync(services, messages, answer, cancellationToken)).Select(score => score.Check()));
        return scores;
    }
}
