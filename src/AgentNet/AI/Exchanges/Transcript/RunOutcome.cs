using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>What a completed run returns to its caller in C# beside the messages.</summary>
internal sealed record RunOutcome
{
    /// <summary>The new session, if the caller keeps it.</summary>
    public JsonElement? Session { get; init; }

    public CallerInput.SessionBasis? Basis { get; init; }

    /// <summary>What the run has changed in the state bag, without the chat history. Null removes a key.</summary>
    public Dictionary<string, JsonElement?>? State { get; init; }

    /// <summary>The framework's own approval requests, with which the run has ended.</summary>
    public List<AgentResponseUpdate>? Approvals { get; init; }

    public ChatFinishReason? FinishReason { get; init; }

    public string? ModelId { get; init; }

    /// <summary>The id of the conversation, if the provider keeps the history.</summary>
    public string? ConversationId { get; init; }

    public string[]? Untrusted { get; init; }
}
