using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.AI.Conversations;

/// <summary>Adds the conversations of earlier releases to their table, and deletes the rows of those that an earlier release has forgotten.</summary>
internal sealed class ConversationBackfill(ConversationStore store, StoreFormat format) : ILeaderJob
{
    private const int RowsPerRun = 1_000;

    // All rows are checked once after each start, which may follow a rollback, and once more after an update. Null when that is done.
    private string? _checkedId = "";
    private bool _checksAgain;

    public TimeSpan? Interval => TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _checksAgain |= !format.CanUse(Feature.ConversationTable);
        await store.CatchUpAsync(cancellationToken);
        if (_checkedId is null && _checksAgain) (_checkedId, _checksAgain) = ("", !format.CanUse(Feature.ConversationTable));
        if (_checkedId is not null) _checkedId = await store.DeleteForgottenAsync(_checkedId, RowsPerRun, cancellationToken);
    }
}
