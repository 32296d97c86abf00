using AgentNet.Tasks;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests;

public sealed class OwnActorSystemTests
{
    [Fact]
    public async Task The_actors_of_the_application_run_beside_a_test_network()
    {
        await using var network = await TestNetwork.StartAsync(net => net
            .AddAgent("packer", "pack", (string items) => $"Packed {items}.")
            .Services.AddAkka("shop", akka => akka.WithActors((system, actors, resolver) => actors.Register<Cashier>(system.ActorOf(resolver.Props<Cashier>())))));

        var cashier = network.Services.GetRequiredService<IRequiredActor<Cashier>>().ActorRef;

        cashier.Path.Address.System.ShouldBe("shop");
        (await cashier.Ask<string>("tea", TimeSpan.FromMinutes(1))).ShouldBe("Packed tea.");
    }

    public sealed class Cashier : ReceiveActor
    {
        public Cashier(TaskClient agents) => Receive<string>(items => agents.CallAsync<string>("pack", items).PipeTo(Sender));
    }
}
