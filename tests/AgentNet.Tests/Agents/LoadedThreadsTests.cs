using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Tasks;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Agents;

public sealed class LoadedThreadsTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly List<string> _unloaded = [];
    private readonly LoadedThreads _threads;

    public LoadedThreadsTests() => _threads = new LoadedThreads(_clock, maxBytes: 3 * LoadedThreads.BytesPerActor);

    [Fact]
    public void The_least_recently_used_threads_make_room_for_a_long_one()
    {
        var first = Load("first");
        var second = Load("second");
        Load("third");
        _threads.Use(first, stateBytes: 0);
        _clock.Advance(TimeSpan.FromSeconds(10));

        Load("long", stateBytes: LoadedThreads.BytesPerActor);

        // The request to stop is a message too.
        _threads.Use(second, stateBytes: 0);
        _unloaded.ShouldBe(["second", "third"]);
    }

    [Fact]
    public void Threads_that_were_just_used_stay_beyond_the_limit()
    {
        for (var number = 0; number < 10; number++) Load($"{number}");
        _unloaded.ShouldBeEmpty();
    }

    [Fact]
    public void A_thread_that_has_stopped_takes_no_room()
    {
        Load("old");
        _clock.Advance(TimeSpan.FromSeconds(10));
        for (var number = 0; number < 10; number++) _threads.Remove(Load($"{number}"));
        _unloaded.ShouldBeEmpty();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task An_unloaded_thread_continues_with_its_history()
    {
        await using var cluster = await LocalCluster.StartAsync(1, net => net.AddAgent("counter", "count", (int _, TaskContext task) => task.History.Count));
        var (tasks, threads) = (cluster.Get<TaskClient>(), cluster.Get<LoadedThreads>());
        var region = cluster.Get<IRequiredActor<AgentRegions.Conversations>>().ActorRef;
        var turn = new TaskRequest { Capability = "count", Agent = "counter@one", Input = Payload.FromObject(0) };
        await tasks.RunAsync(turn.Clone());
        (await CountLoadedAsync()).ShouldBe(1);

        await Wait.UntilAsync(async () =>
        {
            var huge = threads.Add(() => { });
            threads.Use(huge, stateBytes: 1L << 50);
            threads.Remove(huge);
            return await CountLoadedAsync() == 0;
        });

        (await tasks.RunAsync(turn.Clone())).Result.ShouldBe(Payload.FromObject(1));

        async Task<int> CountLoadedAsync() =>
            (await region.Ask<CurrentShardRegionState>(GetShardRegionState.Instance)).Shards.Sum(shard => shard.EntityIds.Count);
    }

    private LoadedThreads.Entry Load(string name, long stateBytes = 0)
    {
        var entry = _threads.Add(() => _unloaded.Add(name));
        _threads.Use(entry, stateBytes);
        return entry;
    }
}
