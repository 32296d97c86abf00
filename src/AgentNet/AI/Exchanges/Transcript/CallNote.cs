using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>
/// The state of a call that does not follow from the order of the messages: calls overlap, or the agent has not streamed this one yet, and perhaps
/// never will. No chat shows a note.
/// </summary>
/// <param name="Key">See <see cref="ExchangeCall.Key"/>.</param>
internal sealed record CallNote(string Key)
{
    /// <summary>Only if no earlier entry has the call.</summary>
    public FunctionCallContent? Content { get; init; }

    public string? Step { get; init; }

    public bool? AwaitsApproval { get; init; }

    /// <summary>The arguments that a person has changed with their approval.</summary>
    public JsonElement? Edits { get; init; }

    public ChatMessage? Result { get; init; }

    public bool? IsUndone { get; init; }
}
