using AgentNet.AI.Evaluation.Scores;
using AgentNet.AI.Requests;
using AgentNet.Models;
using AgentNet.Models.Replays;
using AgentNet.ReadyAgents.Models;
using AgentNet.Scores;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.AI.Evaluation;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet;

/// <summary>Adds evaluators of Microsoft.Extensions.AI.Evaluation, which score answers with a model. See docs/ai/replay.md.</summary>
public static class EvaluatorHosting
{
    /// <summary>Adds an evaluator for the answers of a capability. Each of its metrics that has a number or a boolean becomes a score.</summary>
    /// <param name="model">The name of an entry of the section "Models", or the key of an IChatClient that the program has added.</param>
    /// <param name="worst">The number that becomes the score 0.</param>
    /// <param name="best">The number that becomes the score 1.</param>
    public static AgentNetBuilder AddEvaluator(
        this AgentNetBuilder net, string capability, IEvaluator evaluator, string model = ModelOptions.Default, double worst = 1, double best = 5)
    {
        ArgumentException.ThrowIfNullOrEmpty(capability);
        ArgumentNullException.ThrowIfNull(evaluator);
        if (worst == best || !double.IsFinite(best - worst)) throw new ArgumentException($"worst is {worst} and best is {best}. Use two different numbers.");

        var key = net.AddModels().FindModel(model) ?? throw new AgentNetException(
            "invalid-setting", $"The evaluator for '{capability}' needs the model '{model}'. Set Models:{model}:Endpoint and Models:{model}:Name.");
        net.Services.AddSingleton(new Scorer(capability, async (services, messages, answer, cancellationToken) =>
        {
            // The judge reads what users wrote, and may share its client with an agent that has functions.
            var judge = new ChatConfiguration(PlainClient.Of(services.GetRequiredKeyedService<IChatClient>(key)));
            var response = new ChatResponse(new ChatMessage(ChatRole.Assistant, answer));
            var result = await evaluator.EvaluateAsync(messages, response, judge, cancellationToken: cancellationToken);
            return result.Metrics.Values.Select(ToScore).OfType<TaskScore>();
        }));
        return net;

        TaskScore? ToScore(EvaluationMetric metric) => metric switch
        {
            BooleanMetric { Value: { } isGood } => new TaskScore(NameOf(metric), isGood ? 1 : 0, ScoreSource.Model),
            NumericMetric { Value: { } number } => (number - worst) / (best - worst) is >= 0 and <= 1 and var value
                ? new TaskScore(NameOf(metric), Math.Abs(value), ScoreSource.Model)
                : throw new AgentNetException(
                    "invalid-setting", $"The metric '{metric.Name}' is {number}, outside of {worst} to {best}. Set worst and best in AddEvaluator."),
            _ => null,
        };
    }

    // "Tool Call Accuracy" becomes tool-call-accuracy.
    private static string NameOf(EvaluationMetric metric) =>
        string.Concat(metric.Name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? char.ToLowerInvariant(letter) : '-')).Trim('-');
}
