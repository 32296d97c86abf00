using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Cluster;

[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class ActorTests(GatewayNode node)
{
    [Fact]
    public async Task A_program_has_actors_of_its_own_beside_the_agents()
    {
        var system = node.Services.GetRequiredService<ActorSystem>();

        (await system.ActorSelection("/user/parrot").Ask<string>("hello", TimeSpan.FromSeconds(10))).ShouldBe("hello");
    }
}
