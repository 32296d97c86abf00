using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>A row of a transcript. The first one of an exchange has its input, and each later one a finished message of the answer.</summary>
internal sealed record TranscriptEntry(IReadOnlyList<ChatMessage> Messages)
{
    /// <summary>Only in the first entry.</summary>
    public string? TaskId { get; init; }

    /// <summary>Only in the first entry, in milliseconds since 1970.</summary>
    public long SentAt { get; init; }

    /// <summary>A turn of the coordinator that lies before all parts of the next message. A reader follows the events from there.</summary>
    public long AfterTurn { get; init; }

    /// <summary>Whether the answer is complete with this entry.</summary>
    public bool IsLast { get; init; }

    /// <summary>In an entry without a message: true when the next call begins to wait for approval, and false when it has been approved.</summary>
    public bool? AwaitsApproval { get; init; }

    /// <summary>In an entry without a message. It does not end the message that is being written, which moves on to the next entry.</summary>
    public CallNote? Call { get; init; }

    /// <summary>The task whose exchange the input has steered. It has no answer of its own then.</summary>
    public string? JoinedTo { get; init; }
}
