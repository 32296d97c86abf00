using AgentNet.Audit;
using AgentNet.Common;

namespace AgentNet.Storage.Audit;

/// <summary>Deletes expired rows of the audit log, and logs the newest row, so that its hash is also kept outside of the database.</summary>
internal sealed class AuditKeeper(AuditStore store, Database database, AgentNetOptions options, TimeProvider clock, ILogger<AuditKeeper> logger) : ILeaderJob
{
    private long _logged;

    public TimeSpan? Interval => TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The clock of this node may be wrong by a month, so it does not decide what has expired.
        if (await database.GetExpiryTimeAsync(cancellationToken) is { } now)
            while (await store.DeleteExpiredAsync(now - options.Audit.Retention, clock.GetUtcNow(), cancellationToken)) { }

        if (await store.FindAsync(new FindAudit { Limit = 1 }, cancellationToken) is not [var last] || last.Number == _logged) return;

        logger.LogInformation(
            "Audit log: `agentnet audit verify --head {Head}` shows later whether rows up to this one were changed or deleted.",
            new AuditHead(last.Number, last.Hash));
        _logged = last.Number;
    }
}
