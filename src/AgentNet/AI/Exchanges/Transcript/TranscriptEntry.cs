using System.Globalization;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>A row of a transcript. The first one of an exchange has its input, and each later one a finished message of the answer.</summary>
internal sealed record TranscriptEntry(IReadOnlyList<ChatMessage> Messages)
{
    private const int MaxTitleLength = 80;

    /// <summary>Only in the first entry.</summary>
    public string? TaskId { get; init; }

    /// <summary>Only in the first entry, in milliseconds since 1970.</summary>
    public long SentAt { get; init; }

    /// <inheritdoc cref="ChatInput.Replaces"/>
    public long? Replaces { get; init; }

    /// <inheritdoc cref="ChatInput.SharesCalls"/>
    public bool? SharesCalls { get; init; }

    /// <inheritdoc cref="ChatInput.RequestId"/>
    public string? RequestId { get; init; }

    /// <summary>Only in the first entry of an exchange that the agent begins.</summary>
    public Opening? Opening { get; init; }

    /// <summary>True in the first entry if another task has sent the messages, which a chat must not show as the person's.</summary>
    public bool? IsOfSubTask { get; init; }

    /// <summary>A turn of the coordinator that lies before all parts of the next message. A reader follows the events from there.</summary>
    public long AfterTurn { get; init; }

    /// <summary>Whether the answer is complete with this entry.</summary>
    public bool IsLast { get; init; }

    /// <summary>Only in the last entry: true if the answer has ended at the length limit of its model.</summary>
    public bool? IsCutOff { get; init; }

    /// <summary>Only in the last entry, if a caller in C# needs it.</summary>
    public RunOutcome? Outcome { get; init; }

    /// <summary>In an entry without a message: true when the next call begins to wait for approval, and false when it has been approved.</summary>
    public bool? AwaitsApproval { get; init; }

    /// <summary>In an entry without a message. It does not end the message that is being written, which moves on to the next entry.</summary>
    public CallNote? Call { get; init; }

    /// <summary>In the answer of a keyed member: the untrusted sources that it had read. Null in those that 0.3 has written.</summary>
    public IReadOnlyList<string>? Untrusted { get; init; }

    /// <summary>The task whose exchange the input has steered. It has no answer of its own then.</summary>
    public string? JoinedTo { get; init; }

    /// <summary>Returns the beginning of what the user has said, in one line. Null if it has no text.</summary>
    public string? ToTitle()
    {
        var said = Messages.FirstOrDefault(message => message.Role == ChatRole.User && !string.IsNullOrWhiteSpace(message.Text));
        if ((Opening is null ? said?.Text : Opening.Title) is not { } text) return null;

        var words = text.Split((char[]?)null, MaxTitleLength, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var line = string.Join(' ', words);
        if (line.Length <= MaxTitleLength) return line;

        // It is cut between whole characters, which can consist of several code units.
        var length = 0;
        while (length + StringInfo.GetNextTextElementLength(line.AsSpan(length)) is var next && next < MaxTitleLength) length = next;
        return $"{line.AsSpan(0, length).TrimEnd()}…";
    }
}
