namespace AgentNet.Agents;

/// <summary>Deletes conversations that have been idle for longer than <see cref="AgentNetOptions.ForgetConversationsAfter"/>. The leader of the cluster does it.</summary>
internal sealed class ConversationCleaner(
    ConversationClient conversations,
    ConversationStore store,
    TaskStore tasks,
    AgentNetOptions options,
    ActorSystem system,
    TimeProvider clock,
    ILogger<ConversationCleaner> logger) : BackgroundService
{
    private const int ConversationsAtOnce = 200;
    private static readonly TimeSpan LongestInterval = TimeSpan.FromMinutes(10);

    // Idle conversations that could not be deleted yet, because an agent has not answered or a task is open.
    private readonly HashSet<string> _left = [];
    private long? _cleanedEntry;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.ForgetConversationsAfter is not { } retention) return;

        var cluster = Cluster.Get(system);
        using var timer = new PeriodicTimer(retention < LongestInterval ? retention : LongestInterval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (cluster.State.Leader != cluster.SelfAddress) continue;

            try
            {
                // The clock of this node may be wrong by a month, so it is not used.
                if (await tasks.GetExpiryTimeAsync(stoppingToken) is { } now) await CleanAsync(now - retention, stoppingToken);
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                logger.LogWarning(failure, "Idle conversations could not be deleted. Trying again later.");
            }
        }
    }

    /// <summary>Reads each journal entry once, when it is old enough, so the cost does not depend on the number of conversations.</summary>
    private async Task CleanAsync(DateTimeOffset before, CancellationToken cancellationToken)
    {
        await DeleteAsync([.. _left], before, cancellationToken);
        while (true)
        {
            _cleanedEntry ??= await store.GetCleanedEntryAsync(cancellationToken);
            var (found, next) = await store.ReadOldEntriesAsync(_cleanedEntry.Value, before, cancellationToken);
            if (next is null) return;

            await DeleteAsync(found, before, cancellationToken);
            _cleanedEntry = next;

            // After a restart, reading continues here and finds the remaining conversations again.
            if (_left.Count == 0) await store.SetCleanedEntryAsync(next.Value, cancellationToken);
        }
    }

    private async Task DeleteAsync(IReadOnlyCollection<string> found, DateTimeOffset before, CancellationToken cancellationToken)
    {
        foreach (var some in found.Chunk(ConversationsAtOnce))
        {
            // There may be new turns by now.
            var idle = await store.FindIdleAsync(some, before, cancellationToken);
            _left.ExceptWith(some);
            _left.UnionWith(idle);
            var ended = new List<string>();
            foreach (var id in idle)
                if (!await conversations.IsOpenAsync(id, cancellationToken) && !await conversations.HasOpenCallerAsync(id, cancellationToken)) ended.Add(id);

            try
            {
                if (ended.Count > 0) await conversations.ForgetAsync(ended, cancellationToken);
                _left.ExceptWith(ended);
            }
            catch (AgentNetException refused) when (refused.Code == "no-answer")
            {
                logger.LogWarning("Some idle conversations could not be deleted, and are tried again later: {Reason}", refused.Message);
            }
        }
    }
}
