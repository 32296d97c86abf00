using System.Diagnostics;
using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>Begins, reports and ends the <see cref="NodeWait"/> of a node whose actor system runs.</summary>
internal sealed class StoreWaiter(
    [OfNode] ActorSystem system,
    AgentNetOptions options, NodeWait wait, NetworkJoiner joiner, Database database, SealKeyStore keys, ILogger<StoreWaiter> logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(5);

    private readonly Stopwatch _sinceStart = Stopwatch.StartNew();
    private readonly Stopwatch _sinceLog = new();
    private string? _logged;

    public bool IsWaiting => wait.IsWaiting;

    /// <summary>Whether this node waits for nodes that it cannot join, instead of failing.</summary>
    public bool MayWait => wait.IsAllowed && options.JoinsByStore;

    // Until then, calls wait for the node to join. A node with seeds may need 15 s to form the network.
    private TimeSpan JoinTime => TimeSpan.FromSeconds(options.Seeds.Length == 0 ? 10 : 20);

    /// <summary>Notes that the node has neither joined a network nor got the store in this round.</summary>
    public void Continue()
    {
        wait.Cluster = Cluster.Get(system);
        if (MayWait && _sinceStart.Elapsed > JoinTime) wait.Begin(joiner.Advice);
        if (wait.Reason is not { } reason || (reason == _logged && _sinceLog.Elapsed < LogInterval)) return;

        logger.LogWarning("This node waits until another instance has stopped, and then takes over. {Reason}", reason);
        _logged = reason;
        _sinceLog.Restart();
    }

    /// <summary>Opens the store again, since the other instance may have changed its format or its keys meanwhile.</summary>
    /// <exception cref="AgentNetException">This node cannot use the store as it is now.</exception>
    public void Reopen()
    {
        if (!IsWaiting) return;

        database.Initialize();
        keys.Open();
    }

    public void End()
    {
        if (wait.End()) logger.LogInformation("This node no longer waits, {Seconds:0} s after its start.", _sinceStart.Elapsed.TotalSeconds);
    }
}
