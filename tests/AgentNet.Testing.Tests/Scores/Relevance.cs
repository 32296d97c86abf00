using Microsoft.Extensions.AI;
using Microsoft.Extensions.AI.Evaluation;

namespace AgentNet.Testing.Tests.Scores;

/// <summary>Asks its model for a grade.</summary>
internal sealed class Relevance : IEvaluator
{
    public IReadOnlyCollection<string> EvaluationMetricNames => ["Topic Relevance", "Unknown"];

    public async ValueTask<EvaluationResult> EvaluateAsync(
        IEnumerable<ChatMessage> messages,
        ChatResponse modelResponse,
        ChatConfiguration? chatConfiguration = null,
        IEnumerable<EvaluationContext>? additionalContext = null,
        CancellationToken cancellationToken = default)
    {
        var grade = await chatConfiguration!.ChatClient.GetResponseAsync($"Grade: {messages.Last().Text} {modelResponse.Text}", null, cancellationToken);
        return new EvaluationResult(new NumericMetric("Topic Relevance", double.Parse(grade.Text, null)), new NumericMetric("Unknown"));
    }
}
