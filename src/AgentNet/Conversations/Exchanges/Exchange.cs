using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>What was said to an agent, and its answer so far. Each file is a <see cref="HostedFileContent"/>, which the transcript can open.</summary>
/// <param name="Position">Grows from exchange to exchange, with gaps.</param>
/// <param name="Answer">The finished messages of the agent, with its calls of tools and their results. AuthorName is the member of a team.</param>
public sealed record Exchange(
    string TaskId, long Position, DateTimeOffset SentAt, ExchangeState State, IReadOnlyList<ChatMessage> Input, IReadOnlyList<ChatMessage> Answer)
{
    internal ExchangeCalls Calls { get; init; } = new();
}
