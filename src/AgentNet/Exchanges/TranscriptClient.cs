using AgentNet.Agents;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>Reads what was said in a conversation, on any node. See docs/conversations.md.</summary>
public sealed class TranscriptClient
{
    private const int MaxLimit = 100;

    private readonly ExchangeServices _exchanges;

    internal TranscriptClient(ExchangeServices exchanges) => _exchanges = exchanges;

    /// <summary>Returns the newest exchanges of a conversation such as "support@alice", oldest first. A conversation that does not exist has none.</summary>
    /// <param name="before">The position of the first exchange of the last page, to get the page before it; 0 for the newest page.</param>
    /// <param name="limit">The size of the page, from 1 to 100.</param>
    public async Task<IReadOnlyList<Exchange>> GetAsync(string conversation, long before = 0, int limit = 20, CancellationToken cancellationToken = default)
    {
        if (limit is < 1 or > MaxLimit) throw new AgentNetException("invalid-request", $"A page cannot have {limit} exchanges. Ask for 1 to {MaxLimit}.");
        if (before < 0) throw new AgentNetException("invalid-request", $"{before} is not the position of an exchange. Use 0 for the newest page.");

        var page = await _exchanges.Store.ReadBeforeAsync(OwnerOf(conversation), before == 0 ? long.MaxValue : before, limit, cancellationToken);
        var tasks = await _exchanges.FindTasksAsync(page.Where(entries => !entries.Last().IsLast).Select(entries => entries.First()), cancellationToken);
        return [.. page.Select(entries => Describe(
            entries.Key, [.. entries], entries.Last().IsLast ? ExchangeState.Completed : ExchangeServices.StateOf(tasks.GetValueOrDefault(entries.Key))))];
    }

    /// <summary>Returns a file that a <see cref="HostedFileContent"/> in the transcript refers to.</summary>
    public async Task<DataContent> GetFileAsync(string conversation, string fileId, CancellationToken cancellationToken = default) =>
        await _exchanges.Files.FindAsync(OwnerOf(conversation), fileId, cancellationToken)
        ?? throw new AgentNetException("unknown-file", "The conversation has no such file. It may have been deleted.");

    private static string OwnerOf(string conversation) =>
        AgentId.IsConversation(conversation) && conversation is [not '@', .., not '@'] && !conversation.Contains('\0')
            ? Tenant.Current.EnterReceiver(conversation)
            : throw new AgentNetException("invalid-request", $"'{conversation}' is not a conversation. Name one like support@alice.");

    private static Exchange Describe(long position, List<TranscriptEntry> entries, ExchangeState state)
    {
        var taskId = Tenant.Current.LeaveId(entries[0].TaskId!);
        var answer = new List<ChatMessage>();
        for (var index = 1; index < entries.Count; index++)
        {
            // A message that has steered the answer is the input of its own exchange.
            if (entries[index].Messages is not [var message] || message.Role == ChatRole.User) continue;

            message.MessageId = ExchangeServices.MessageIdOf(taskId, index);
            answer.Add(message);
        }

        return new Exchange(taskId, position, DateTimeOffset.FromUnixTimeMilliseconds(entries[0].SentAt), state, entries[0].Messages, answer);
    }
}
