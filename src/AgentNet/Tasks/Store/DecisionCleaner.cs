using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Tasks.Store;

/// <summary>Keeps a decision as long as the audit log, and its content as long as tasks.</summary>
internal sealed class DecisionCleaner(Database database, AgentNetOptions options) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (await database.GetExpiryTimeAsync(cancellationToken) is { } now)
            await new DecisionStore(database).ExpireAsync(now - options.Tasks.Retention, now - options.Audit.Retention, cancellationToken);
    }
}
