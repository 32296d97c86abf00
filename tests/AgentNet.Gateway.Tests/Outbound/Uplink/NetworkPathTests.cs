using AgentNet.Gateway.Outbound.Uplink;

namespace AgentNet.Gateway.Tests.Uplink;

public sealed class NetworkPathTests
{
    [Fact]
    public void A_task_that_returns_to_a_network_is_refused()
    {
        var there = NetworkPath.Extend(["mood=good"], from: "a", self: "b");
        there.ShouldBe(["mood=good", "networks=a,b"]);
        NetworkPath.Extend(there, from: "b", self: "c").ShouldBe(["mood=good", "networks=a,b,c"]);

        Should.Throw<AgentNetException>(() => NetworkPath.Extend(there, from: "b", self: "a")).Code.ShouldBe("dependency-cycle");
        Should.Throw<AgentNetException>(() => NetworkPath.Extend([], from: "a", self: "a")).Code.ShouldBe("dependency-cycle");
    }
}
