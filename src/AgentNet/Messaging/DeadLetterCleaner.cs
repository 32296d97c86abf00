using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Messaging;

/// <summary>Deletes dead letters after the retention of tasks, also if no further ones are stored.</summary>
internal sealed class DeadLetterCleaner(DeadLetterStore letters, Database database) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The clock of this node may be wrong by a month, so it does not decide what is deleted.
        if (await database.GetExpiryTimeAsync(cancellationToken) is { } now) await letters.DeleteExpiredAsync(now, cancellationToken);
    }
}
