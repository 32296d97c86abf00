using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>Reads what was said in a thread, on any node. See docs/ai/conversations.md.</summary>
public sealed class TranscriptClient
{
    internal const int MaxLimit = 100;

    private const int TitlesAtOnce = 25;
    private const int MaxBytesForTitle = 256 << 10;

    private readonly ExchangeServices _exchanges;

    internal TranscriptClient(ExchangeServices exchanges) => _exchanges = exchanges;

    /// <summary>Returns the newest exchanges of a thread such as "support@alice", oldest first. A thread that does not exist has none.</summary>
    /// <param name="before">The position of the first exchange of the last page, to get the page before it; 0 for the newest page.</param>
    /// <param name="limit">The size of the page, from 1 to 100.</param>
    public async Task<IReadOnlyList<Exchange>> GetAsync(string conversation, long before = 0, int limit = 20, CancellationToken cancellationToken = default)
    {
        if (limit is < 1 or > MaxLimit) throw new AgentNetException("invalid-request", $"A page cannot have {limit} exchanges. Ask for 1 to {MaxLimit}.");
        if (before < 0) throw new AgentNetException("invalid-request", $"{before} is not the position of an exchange. Use 0 for the newest page.");

        return await ReadAsync(conversation, before, limit, cancellationToken);
    }

    /// <summary>Returns a file that a <see cref="HostedFileContent"/> in the transcript refers to.</summary>
    public async Task<DataContent> GetFileAsync(string conversation, string fileId, CancellationToken cancellationToken = default) =>
        await _exchanges.Files.FindAsync(OwnerOf(conversation), fileId, cancellationToken)
        ?? throw new AgentNetException("unknown-file", "The thread has no such file. It may have been deleted.");

    /// <summary>Returns a page, and the position before which the earlier one lies, if there is one.</summary>
    internal async Task<(IReadOnlyList<Exchange> Exchanges, long? Earlier)> GetPageAsync(
        string conversation, long before, int limit, CancellationToken cancellationToken)
    {
        var found = await ReadAsync(conversation, before, limit + 1, cancellationToken);
        return found.Count > limit ? (found[1..], found[1].Position) : (found, null);
    }

    /// <summary>Finds an exchange by the id of its task, which may have expired.</summary>
    internal async Task<Exchange?> FindAsync(string conversation, string taskId, CancellationToken cancellationToken)
    {
        // A task that a backend has submitted for a person keeps its id.
        string[] ids = [Tenant.Current.Enter(taskId), TenantId.Add(Tenant.Current.Name, taskId)];
        return await _exchanges.Store.FindPositionsAsync(OwnerOf(conversation), ids.Distinct(), cancellationToken) is [var position, ..]
            ? (await ReadAsync(conversation, position + 1, limit: 1, cancellationToken)).Find(exchange => exchange.TaskId == taskId)
            : null;
    }

    /// <summary>Returns a title for each of these conversations: the beginning of its first message, or null if that has no text.</summary>
    internal async Task<List<string?>> FindTitlesAsync(IEnumerable<string> conversations, CancellationToken cancellationToken)
    {
        List<string?> titles = [];
        foreach (var owners in conversations.Select(Tenant.Current.EnterAgent).Chunk(TitlesAtOnce))
        {
            var firsts = await _exchanges.Store.ReadFirstAsync(owners, MaxBytesForTitle, cancellationToken);
            titles.AddRange(owners.Select(owner => TitleOf(firsts.GetValueOrDefault(owner))));
        }

        return titles;

        static string? TitleOf(TranscriptEntry? first) => first?.IsOfSubTask == true && Tenant.Current.IsRestricted ? null : first?.ToTitle();
    }

    /// <summary>Returns a random value that differs from that of a deleted conversation with the same name.</summary>
    internal Task<byte[]?> FindSaltAsync(string conversation, CancellationToken cancellationToken) =>
        _exchanges.Store.FindSaltAsync(OwnerOf(conversation), cancellationToken);

    internal Task<(byte[] Salt, bool IsNew)> AddSaltAsync(string conversation, CancellationToken cancellationToken) =>
        _exchanges.Store.AddSaltAsync(OwnerOf(conversation), cancellationToken);

    private async Task<List<Exchange>> ReadAsync(string conversation, long before, int limit, CancellationToken cancellationToken)
    {
        var page = await _exchanges.Store.ReadBeforeAsync(OwnerOf(conversation), before == 0 ? long.MaxValue : before, limit, cancellationToken);
        var tasks = await _exchanges.FindTasksAsync(page.Where(entries => !entries.Last().IsLast).Select(entries => entries.First()), cancellationToken);

        // An exchange is replaced by the one after it, which may be on the next page.
        var next = before is 0 or long.MaxValue ? null : await _exchanges.Store.FindNextAsync(OwnerOf(conversation), before, cancellationToken);
        var replacing = page.Select(entries => entries.First()).Append(next).ToLookup(first => first?.Replaces, first => first?.TaskId);
        var newest = next is null ? page.LastOrDefault()?.Key : null;
        List<Exchange> found = [];
        foreach (var entries in page)
        {
            var task = tasks.GetValueOrDefault(entries.Key);
            var address = new ExchangeAddress(OwnerOf(conversation), entries.Key);

            // A task may have ended since the page was read, which then lacks its last entries.
            var stored = task is { EndedAt: > 0 } ? await _exchanges.Store.ReadAsync(address.Owner, address.Position, 0, cancellationToken) : [];
            if (stored.Count == 0) stored = [.. entries];
            var whole = task is { EndedAt: 0 } ? stored : await MemberCalls.AddToAsync(stored, address, hasEnded: true, _exchanges.Store, cancellationToken);
            found.Add(Describe(entries.Key, whole, task) with
            {
                ReplacedBy = replacing[entries.Key].FirstOrDefault() is { } taskId ? Tenant.Current.LeaveId(taskId) : null,
                IsNewest = entries.Key == newest,
            });
        }

        return found;
    }

    internal static string OwnerOf(string conversation) =>
        AgentId.IsConversation(conversation) && conversation is [not '@', .., not '@'] && !conversation.Contains('\0')
            ? Tenant.Current.EnterReceiver(conversation)
            : throw new AgentNetException("invalid-request", $"'{conversation}' is not a thread. Name one like support@alice.");

    private static Exchange Describe(long position, List<TranscriptEntry> entries, TaskInfo? task)
    {
        var taskId = Tenant.Current.LeaveId(entries[0].TaskId!);
        var calls = ExchangeCalls.Of(entries);
        foreach (var call in calls.All.Where(call => call is { Edited: not null, Entry: not null }))
        {
            var contents = entries[call.Entry!.Value].Messages[0].Contents;
            foreach (var (index, content) in contents.Index().ToList())
                if ((content as FunctionCallContent)?.CallId == call.Content.CallId) contents[index] = call.Content;
        }

        var answer = new List<ChatMessage>();
        for (var index = 1; index < entries.Count; index++)
        {
            // A message that has steered the answer is the input of its own exchange.
            if (entries[index].Messages is not [var message] || message.Role == ChatRole.User) continue;

            message.MessageId = ExchangeServices.MessageIdOf(taskId, index);
            answer.Add(message);
        }

        var state = entries[^1].IsLast ? ExchangeState.Completed : ExchangeServices.StateOf(task);
        var input = entries[0].Opening is null ? entries[0].Messages : [];
        return new Exchange(taskId, position, DateTimeOffset.FromUnixTimeMilliseconds(entries[0].SentAt), state, input, answer)
        {
            IsBegunByCode = entries[0].Opening is not null || entries[0].IsOfSubTask == true,
            Calls = calls,
            IsCutOff = entries[^1].IsCutOff == true,
            Problem = state == ExchangeState.Failed ? ExchangeFailure.ForPerson(task!.Problem) : null,
            RequestId = entries[0].RequestId,
        };
    }
}
