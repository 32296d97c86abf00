using AgentNet.Agents;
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

    private LoadedThreads.Entry Load(string name, long stateBytes = 0)
    {
        var entry = _threads.Add(() => _unloaded.Add(name));
        _threads.Use(entry, stateBytes);
        return entry;
    }
}
