using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.AI.Conversations;

/// <summary>Deletes conversations that have been idle for longer than <see cref="AgentNetOptions.ForgetConversationsAfter"/>.</summary>
internal sealed class ConversationCleaner(
    ConversationClient conversations,
    ConversationStore store,
    Database database,
    AgentNetOptions options,
    ILogger<ConversationCleaner> logger) : ILeaderJob
{
    private const int BatchSize = 200;
    private static readonly TimeSpan LongestInterval = TimeSpan.FromMinutes(10);

    public TimeSpan? Interval => options.ForgetConversationsAfter > LongestInterval ? LongestInterval : options.ForgetConversationsAfter;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The clock of this node may be wrong by a month, so it is not used.
        if (await database.GetExpiryTimeAsync(cancellationToken) - options.ForgetConversationsAfter is { } before) await CleanAsync(before, cancellationToken);
    }

    /// <summary>Reads only idle conversations. The next run finds those again that stay, because a task is open or an agent has not answered.</summary>
    private async Task CleanAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        await store.CatchUpAsync(cancellationToken);
        for (var last = (Id: "", LastAt: before); await FindAsync(last) is { Count: > 0 } found; last = found[^1])
            await DeleteAsync(found.Select(conversation => conversation.Id), before, cancellationToken);

        Task<List<(string Id, DateTimeOffset LastAt)>> FindAsync((string, DateTimeOffset) after) =>
            store.FindNewestAsync(agent: "", after, BatchSize, owner: "", cancellationToken);
    }

    private async Task DeleteAsync(IEnumerable<string> found, DateTimeOffset before, CancellationToken cancellationToken)
    {
        // There may be new turns by now.
        var ended = new List<string>();
        foreach (var id in await store.FindIdleAsync(found, before, cancellationToken))
            if (!await conversations.IsOpenAsync(id, cancellationToken) && !await conversations.HasOpenCallerAsync(id, cancellationToken)) ended.Add(id);

        try
        {
            if (ended.Count > 0) await conversations.ForgetAsync(ended, cancellationToken);
        }
        catch (AgentNetException refused) when (refused.Code == "no-answer")
        {
            logger.LogWarning("Some idle threads could not be deleted, and are tried again later: {Reason}", refused.Message);
        }
    }
}
