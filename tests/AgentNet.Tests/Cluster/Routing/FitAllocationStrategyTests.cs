using System.Collections.Immutable;
using AgentNet.Routing;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Microsoft.Extensions.Time.Testing;
using Regions = System.Collections.Immutable.IImmutableDictionary<Akka.Actor.IActorRef, System.Collections.Immutable.IImmutableList<string>>;

namespace AgentNet.Tests.Routing;

public sealed class FitAllocationStrategyTests
{
    private static readonly Regions NoRegions = ImmutableDictionary<IActorRef, IImmutableList<string>>.Empty;

    [Fact]
    public async Task A_large_round_moves_in_batches_each_after_the_one_before_has_ended()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, _ => { });
        var inner = new WantedMoves { Shards = [.. Enumerable.Range(0, 50).Select(shard => $"{shard}")] };
        var strategy = new FitAllocationStrategy(inner, interval: TimeSpan.Zero, versions: null) { BatchSize = 20 };
        strategy.Start(network.Get<ActorSystem>());

        List<int> batches = [];
        while (await strategy.Rebalance(NoRegions, moving: []) is { Count: > 0 } batch)
        {
            batches.Add(batch.Count);
            inner.Shards = inner.Shards.Except(batch);
            if (inner.Shards.Count > 0) (await strategy.Rebalance(NoRegions, moving: batch)).ShouldBeEmpty();
        }

        batches.ShouldBe([20, 20, 10]);
    }

    [Theory]
    [InlineData(2, 1, true)]
    [InlineData(1, 9, false)]
    [InlineData(1, 10, true)]
    public async Task The_next_batch_waits_until_all_shards_of_the_last_have_homes_but_at_most_for_the_interval(int homes, int seconds, bool begins)
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, _ => { });
        var (time, interval) = (new FakeTimeProvider(), TimeSpan.FromSeconds(10));
        var inner = new WantedMoves { Shards = ["1", "2", "3", "4"] };
        var strategy = new FitAllocationStrategy(inner, interval, versions: null) { BatchSize = 2, Time = time };
        strategy.Start(network.Get<ActorSystem>());
        time.Advance(interval);
        var first = await strategy.Rebalance(NoRegions, moving: []);
        inner.Shards = inner.Shards.Except(first);

        time.Advance(TimeSpan.FromSeconds(seconds));
        var next = await strategy.Rebalance(NoRegions.Add(ActorRefs.Nobody, [.. first.Take(homes)]), moving: []);

        next.Count.ShouldBe(begins ? 2 : 0);
    }

    private sealed class WantedMoves : IActorSystemDependentAllocationStrategy
    {
        public IImmutableSet<string> Shards { get; set; } = [];

        public void Start(ActorSystem system)
        {
        }

        public Task<IActorRef> AllocateShard(IActorRef requester, string shardId, Regions currentShardAllocations) => Task.FromResult(requester);

        public Task<IImmutableSet<string>> Rebalance(Regions currentShardAllocations, IImmutableSet<string> rebalanceInProgress) => Task.FromResult(Shards);
    }
}
