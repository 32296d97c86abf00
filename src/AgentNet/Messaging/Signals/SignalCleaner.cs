using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Messaging.Signals;

/// <summary>Deletes expired signals, and offers signals that were not taken to other tasks.</summary>
internal sealed class SignalCleaner(SignalStore signals, Database database, TimeProvider clock) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await signals.WakeNextAsync(clock.GetUtcNow(), cancellationToken);

        // The clock of this node may be wrong by a month, so it does not decide what is deleted.
        if (await database.GetExpiryTimeAsync(cancellationToken) is { } now) await signals.DeleteExpiredAsync(now, cancellationToken);
    }
}
