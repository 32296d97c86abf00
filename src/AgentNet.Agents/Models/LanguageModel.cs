using System.Text;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>The default model, as the ready agents use it: a text goes in, a text comes out.</summary>
internal sealed class LanguageModel(IChatClient client, ModelOptions options)
{
    private static readonly string[] Separators = ["\n\n", "\n", ". ", " "];

    private readonly IChatClient _client = AnswerReader.Over(client);

    public ModelOptions Options => options;

    /// <summary>The longest text in characters that leaves room for an answer of the same length.</summary>
    public async ValueTask<int> GetLongestInputAsync(CancellationToken cancellationToken) =>
        Math.Min(options.LongestInput, options.ContextTokens ?? await ContextWindow.Of(_client).GetAsync(cancellationToken) ?? int.MaxValue);

    /// <summary>Like <see cref="AskAsync"/>, for a text of any length. It is cut between paragraphs, lines or words, and the answers are joined in the same way.</summary>
    public async Task<ModelAnswer> AskInPartsAsync(string instructions, string text, CancellationToken cancellationToken)
    {
        var longest = await GetLongestInputAsync(cancellationToken);
        var answers = new StringBuilder();
        while (text.Length > longest)
        {
            var end = Separators.Select(separator => text.LastIndexOf(separator, longest - 1, StringComparison.Ordinal) + separator.Length)
                .FirstOrDefault(end => end > longest / 2, char.IsHighSurrogate(text[longest - 1]) ? longest - 1 : longest);
            var part = text[..end].TrimEnd();
            var answer = await AskAsync(instructions, part, cancellationToken);
            if (answer.Text is null) return answer;

            answers.Append(answer.Text).Append(text, part.Length, end - part.Length);
            text = text[end..];
        }

        var last = await AskAsync(instructions, text, cancellationToken);
        return last.Text is null ? last : last with { Text = answers.Append(last.Text).ToString() };
    }

    public async Task<ModelAnswer> AskAsync(string instructions, string text, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Timeout);
        try
        {
            var response = await _client.GetResponseAsync(
                [new ChatMessage(ChatRole.System, instructions), new ChatMessage(ChatRole.User, text)], cancellationToken: limit.Token);
            if (response.FinishReason == ChatFinishReason.Length) return new(null, "its answer was cut off");
            if (ModelFailure.FindDeclined(response) is { } declined) return new(null, "it declined to answer") { Failure = declined };

            return response.Text.Trim() is { Length: > 0 } answer ? new(answer, "") : new(null, "its answer was empty");
        }
        catch (Exception limited) when (limited is PermanentTaskException or TaskPostponedException)
        {
            // The budget of the task or a cap does not allow the request.
            return new(null, limited.Message.TrimEnd('.')) { Failure = limited };
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // Each client throws its own types of exceptions.
            return limit.IsCancellationRequested
                ? new(null, $"it did not answer within {options.Timeout.TotalSeconds:0} s")
                : new(null, ModelFailure.Describe(error)) { Failure = ModelFailure.Of(error) };
        }
    }
}

/// <summary>The text of an answer, or null and the reason why there is none.</summary>
internal sealed record ModelAnswer(string? Text, string Reason)
{
    /// <summary>The exception for a task that cannot do without the answer.</summary>
    public Exception Failure { get => field ?? ModelFailure.Temporary(Reason); init; }
}
