using System.Collections.Concurrent;
using AgentNet.Common;

namespace AgentNet.Durable.Recording;

/// <summary>
/// Keeps an attempt from adding to a history whose end the database has lost in a failover. Its next row would refer to entries and signals that are
/// gone, and no later attempt could replay it.
/// </summary>
internal sealed class HistoryCheck(HistoryStore store, string taskId)
{
    private CancellationToken _serverChanged = store.ServerChanged;

    /// <summary>The names of the values that the attempt has stored outside of its rows.</summary>
    public ConcurrentQueue<string> Values => LazyInitializer.EnsureInitialized(ref field);

    /// <summary>Whether the store has all that precedes a row. It asks only once after each change of the server.</summary>
    public async ValueTask<bool> MayAppendAsync(int row, CancellationToken cancellationToken)
    {
        while (_serverChanged.IsCancellationRequested)
        {
            var current = store.ServerChanged;
            var stored = await Retry.WhileUnavailableAsync(() => store.ReadAsync(taskId, cancellationToken), cancellationToken);
            if (stored.NextRow < row || !Values.All(stored.Values.ContainsKey))
            {
                await Retry.WhileUnavailableAsync(() => store.ReportLossAsync(cancellationToken), cancellationToken);
                return false;
            }

            _serverChanged = current;
        }

        return true;
    }
}
