using AgentNet.Messages;

namespace AgentNet.Pools;

/// <summary>Decides the size of one pool. It remembers only since when the pool has had an agent to spare, so another node can take over at any time.</summary>
internal sealed class PoolSizer(InstanceRange range, TimeProvider clock)
{
    private long _neededAt;
    private int _size;

    public int Decide(PoolDemand demand)
    {
        if (!demand.HasSpare || demand.Size > _size) _neededAt = clock.GetTimestamp();
        _size = demand.Size;

        var next = range.Next(demand.Size, demand.Missing, (long)clock.GetElapsedTime(_neededAt).TotalMilliseconds);
        return Math.Max(next, demand.Needed.Where(number => number <= range.Max).DefaultIfEmpty().Max());
    }
}
