using System.Collections.Immutable;
using AgentNet.Common;
using Akka.Cluster.Sharding;

namespace AgentNet.Routing;

/// <summary>Moves all shards off the nodes that are unfit or draining, and hides these nodes from another strategy.</summary>
/// <param name="interval">The time between two rounds of the other strategy.</param>
/// <param name="versions">Null if the other strategy chooses among the versions itself.</param>
internal sealed class FitAllocationStrategy(IActorSystemDependentAllocationStrategy inner, TimeSpan interval, VersionPreference? versions)
    : IActorSystemDependentAllocationStrategy
{
    /// <summary>How often sharding must ask this strategy.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // Each move is a message from every node.
    private const int MaxMoves = 200;

    private Cluster _cluster = null!;
    private long _lastAsked;

    // The last moves of a round that has more.
    private IImmutableSet<string>? _batch;

    /// <summary>The most moves that the other strategy may begin together. Its round then continues as soon as their shards have new homes.</summary>
    public int BatchSize { get; init; } = int.MaxValue;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public void Start(ActorSystem system)
    {
        _cluster = Cluster.Get(system);
        _lastAsked = Time.GetTimestamp();
        inner.Start(system);
    }

    public Task<IActorRef> AllocateShard(IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        var working = regions.RemoveRange(FindResting(regions));
        return inner.AllocateShard(requester, shardId, versions?.Filter(_cluster, working) ?? working);
    }

    public async Task<IImmutableSet<string>> Rebalance(IImmutableDictionary<IActorRef, IImmutableList<string>> regions, IImmutableSet<string> moving)
    {
        // A move needs an answer from every node, and its shard gets no messages meanwhile.
        var resting = FindResting(regions);
        var room = _cluster.State.Unreachable.IsEmpty ? MaxMoves - moving.Count : 0;
        IImmutableSet<string> moves = [.. resting.SelectMany(region => regions[region]).Except(moving).Take(room)];
        if (moves.Count > 0 || !IsDue(regions, moving)) return moves;

        _lastAsked = Time.GetTimestamp();
        var wanted = await inner.Rebalance(regions.RemoveRange(resting), moving);
        _batch = wanted.Count > BatchSize ? [.. wanted.Take(BatchSize)] : null;
        return _batch ?? wanted;
    }

    private bool IsDue(IImmutableDictionary<IActorRef, IImmutableList<string>> regions, IImmutableSet<string> moving)
    {
        var hasIntervalPassed = Time.GetElapsedTime(_lastAsked) >= interval - (CheckInterval / 2);
        if (_batch is null) return hasIntervalPassed;

        // For sharding, a move ends when the shard has left its node. It stores such ends before any new home, so further moves would keep the
        // shards of this batch homeless. The interval limits the wait for a shard that gets a home only with its next message.
        return moving.Count == 0 && (hasIntervalPassed || _batch.IsSubsetOf(regions.Values.SelectMany(shards => shards)));
    }

    /// <summary>Returns none if they are all that sharding knows.</summary>
    private List<IActorRef> FindResting(IImmutableDictionary<IActorRef, IImmutableList<string>> regions)
    {
        var resting = NodeFitness.Of(_cluster.System).View.Resting;
        if (resting.Count == 0) return [];

        var addresses = _cluster.State.Members.Where(member => resting.Contains(NodeId.Of(member.UniqueAddress))).Select(member => member.Address).ToHashSet();
        var found = regions.Keys.Where(region => addresses.Contains(_cluster.AddressOf(region))).ToList();
        return found.Count < regions.Count ? found : [];
    }
}
