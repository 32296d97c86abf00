using System.Diagnostics;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>Decides whether a node joins a network on this machine or forms one, before its actor system starts.</summary>
internal sealed class NetworkFinder(AgentNetOptions options, Database database, StoreLock storeLock)
{
    // A node uses the store for some seconds before it starts to listen, and after it has stopped.
    private static readonly TimeSpan TimeToStartOrStop = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(200);

    /// <summary>Locks the store for a new network, or finds a node of the network that uses it.</summary>
    /// <returns>The URL of that node; null for a new network.</returns>
    public Uri? Find()
    {
        for (var clock = Stopwatch.StartNew(); !storeLock.TryTake(formsNetwork: true); Thread.Sleep(LookAgainAfter))
        {
            if (!database.IsPostgres && LocalNode.FindOn(options.DataFolder) is [var node, ..]) return node.Url;
            if (!database.IsPostgres && clock.Elapsed <= TimeToStartOrStop) continue;
            if (!database.IsPostgres && LocalNode.ExplainMissingApi(options.DataFolder) is { } reason)
                throw new AgentNetException("store-in-use", $"This node cannot join the network that uses its store. {reason}");

            storeLock.Take(formsNetwork: true);
        }

        return null;
    }
}
