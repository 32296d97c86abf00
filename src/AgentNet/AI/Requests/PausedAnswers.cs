using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>Anthropic may pause an answer while it runs its own tools. The answer continues when it is sent back as it is.</summary>
internal static class PausedAnswers
{
    // Each continuation is paid for, and a task need not have a budget.
    private const int MaxContinuations = 10;

    // The decision is stored, since earlier releases have ended with a paused answer, and their open tasks must replay as they ran.
    private const string ContinuesProperty = "agentnet_continues";

    private const string BlockProperty = "anthropic:server_tool_block";

    private static readonly ChatFinishReason Paused = new("pause_turn");

    /// <summary>Decides whether a new answer is continued. Returns true if it is cut off instead.</summary>
    /// <param name="pauses">How often it was continued already.</param>
    public static bool MarkOrCutOff(ChatResponse answer, int pauses)
    {
        // If an answer has calls, the request with their results continues it.
        if (answer.FinishReason != Paused || ModelCall.FindAll(answer).Count > 0) return false;

        if (pauses < MaxContinuations) (answer.AdditionalProperties ??= [])[ContinuesProperty] = true;
        else answer.FinishReason = ChatFinishReason.Length;
        return pauses >= MaxContinuations;
    }

    public static bool Continues(ChatResponse answer) => answer.FinishReason == Paused && answer.AdditionalProperties?.ContainsKey(ContinuesProperty) == true;

    /// <summary>
    /// Returns the messages of a stored answer with the blocks that the provider has sent. Anthropic's client takes no unfinished call from JSON, which
    /// a user might have written. This JSON is from the task's own history.
    /// </summary>
    public static IList<ChatMessage> Restore(ChatResponse answer, IChatClient model)
    {
        // This package does not reference Anthropic's library.
        var isBeta = Type.GetType("Anthropic.Services.IBetaService, Anthropic") is { } beta && model.GetService(beta) is not null;
        var name = isBeta ? "Anthropic.Models.Beta.Messages.BetaContentBlockParam" : "Anthropic.Models.Messages.ContentBlockParam";
        if (Type.GetType($"{name}, Anthropic") is not { } type) return answer.Messages;

        // The session keeps the originals, so a call that never ends is left out of later turns.
        var copies = JsonSerializer.SerializeToElement(answer.Messages, ChatInput.Json).Deserialize<List<ChatMessage>>(ChatInput.Json)!;
        foreach (var content in copies.SelectMany(message => message.Contents))
        {
            if (content.AdditionalProperties?.GetValueOrDefault(BlockProperty) is { } block)
                content.RawRepresentation = JsonSerializer.Deserialize($"{block}", type);
        }

        return copies;
    }
}
