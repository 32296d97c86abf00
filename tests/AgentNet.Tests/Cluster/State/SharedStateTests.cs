using AgentNet.State;
using Akka.Actor;
using Akka.Configuration;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.State;

public sealed class SharedStateTests
{
    [Fact]
    public async Task A_node_that_has_not_joined_its_network_confirms_nothing()
    {
        using var system = ActorSystem.Create("alone", ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = cluster, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }"));
        var clock = new FakeTimeProvider();
        var state = new SharedState(system, store: null!, format: null!, clock);
        Task[] requests = [state.SetAsync("key", "value"), state.IncrementAsync("count", consistency: StateConsistency.Local), state.GetAsync<string>("key")];

        clock.Advance(TimeSpan.FromSeconds(5));

        foreach (var request in requests) (await Should.ThrowAsync<AgentNetException>(request)).Code.ShouldBe("state-unavailable");
    }
}
