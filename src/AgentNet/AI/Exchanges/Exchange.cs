using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>What was said to an agent, and its answer so far. Each file is a <see cref="HostedFileContent"/>, which the transcript can open.</summary>
/// <param name="Position">Grows from exchange to exchange, with gaps.</param>
/// <param name="Answer">The finished messages of the agent, with its calls of tools and their results. AuthorName is the member of a team.</param>
public sealed record Exchange(
    string TaskId, long Position, DateTimeOffset SentAt, ExchangeState State, IReadOnlyList<ChatMessage> Input, IReadOnlyList<ChatMessage> Answer)
{
    /// <summary>Whether the answer has ended at the length limit of its model.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>The task of the exchange that has taken its place, since the user has edited the message or asked for another answer.</summary>
    public string? ReplacedBy { get; init; }

    /// <summary>Whether the person has sent nothing: the agent writes first, or a task has sent the input.</summary>
    internal bool IsBegunByCode { get; init; }

    internal ExchangeCalls Calls { get; init; } = new();

    /// <summary>Why it has failed, in words for the person.</summary>
    internal Problem? Problem { get; init; }

    /// <summary>Whether its conversation has no later exchange.</summary>
    internal bool IsNewest { get; init; }

    /// <inheritdoc cref="ChatInput.RequestId"/>
    internal string? RequestId { get; init; }
}
