using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.AI;

/// <summary>Stands in for a language model: it asks three members in a fixed order, and repeats their answers.</summary>
sealed class ScriptedPlanner : IChatClient
{
    private static readonly string[] Plan = ["flights", "hotels", "cashier"];

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken)
    {
        var answers = messages.Where(message => Plan.Contains(message.AuthorName)).Select(message => message.Text).ToList();
        var text = answers.Count == 0 ? $"Ask {string.Join(", then ", Plan)}." : string.Join(' ', answers);
        if (messages.Last().Text.Contains("is_request_satisfied"))
        {
            var next = Plan.ElementAtOrDefault(answers.Count);
            Console.WriteLine(next is null ? "The planner is done." : $"The planner asks {next}.");
            var progress = new Dictionary<string, object>
            {
                ["is_request_satisfied"] = next is null, ["is_in_loop"] = false, ["is_progress_being_made"] = true,
                ["next_speaker"] = next ?? "", ["instruction_or_question"] = "Do your part for a weekend in Lisbon.",
            };
            text = JsonSerializer.Serialize(progress.ToDictionary(field => field.Key, field => new { answer = field.Value, reason = "It is scripted." }));
        }

        return Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, text)));
    }

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return new ChatResponseUpdate(ChatRole.Assistant, (await GetResponseAsync(messages, options, cancellationToken)).Text);
    }

    public object? GetService(Type serviceType, object? serviceKey) => null;

    public void Dispose()
    {
    }
}
