namespace AgentNet.Joining;

/// <summary>Decides which nodes should be removed from the cluster because others cannot reach them.</summary>
/// <param name="stableAfter">How long the unreachable nodes must stay the same before some are removed.</param>
/// <param name="headStart">How much longer the smaller side of a partition waits, so that the larger one usually continues.</param>
internal sealed class UnreachableNodes(TimeSpan stableAfter, TimeSpan headStart)
{
    // A node with gossip is alive. Often its accuser is only overloaded, for example just after its start.
    private static readonly TimeSpan PatienceWithLiving = TimeSpan.FromSeconds(12);

    // A node that reads its messages late misses all others, and only they are right. It waits for longer than they would.
    private static readonly TimeSpan PatienceWhileLate = TimeSpan.FromSeconds(20);

    private HashSet<SeenNode> _unreachable = [];
    private TimeSpan _changedAt;
    private TimeSpan _unstableSince;

    /// <summary>How long the unreachable nodes have kept changing, without a pause in which some could be removed.</summary>
    public TimeSpan UnstableFor => _changedAt - _unstableSince;

    /// <param name="nodes">All nodes, the oldest first.</param>
    /// <param name="now">The time since any fixed moment.</param>
    /// <param name="isLate">Whether this node has lately lacked threads or processor time.</param>
    /// <returns>The ids of the nodes to remove now: of all silent ones. If there are none, the youngest of the living nodes that cannot reach each other.</returns>
    public IReadOnlyList<string> FindLost(IReadOnlyList<SeenNode> nodes, TimeSpan now, bool isLate)
    {
        var unreachable = nodes.Where(node => !node.IsReachable).ToList();
        if (!_unreachable.SetEquals(unreachable))
        {
            if (_unreachable.Count == 0) _unstableSince = now;
            (_unreachable, _changedAt) = ([.. unreachable], now);
        }

        if (unreachable.Count == 0) return [];

        var silent = unreachable.FindAll(node => !node.HasGossip);
        var isSmallerSide = silent.Count * 2 > nodes.Count || (silent.Count * 2 == nodes.Count && silent.Contains(nodes[0]));
        var delay = isSmallerSide ? headStart : TimeSpan.Zero;
        if (isLate && unreachable.Count * 2 >= nodes.Count) delay += PatienceWhileLate;
        if (now - _changedAt < stableAfter + delay) return [];

        _unstableSince = _changedAt;
        if (silent.Count > 0) return silent.ConvertAll(node => node.Id);
        return now - _changedAt < stableAfter + PatienceWithLiving ? [] : [unreachable[^1].Id];
    }
}
