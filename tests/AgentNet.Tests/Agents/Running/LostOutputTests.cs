using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tenants;
using AgentNet.Tests.Tasks;
using Akka.Actor;
using Akka.Actor.Dsl;

namespace AgentNet.Tests.Agents;

public sealed class LostOutputTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_large_result_is_repeated_while_the_store_has_it_and_its_task_is_given_back_once_it_is_lost()
    {
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent("shop", "print", (int length) => new string('x', length)));
        var (system, payloads) = (network.Get<ActorSystem>(), network.Get<PayloadStore>());
        var (repeated, rejected, results) = (new TaskCompletionSource<AttemptResult>(), new TaskCompletionSource<AttemptRejected>(), 0);
        var coordinator = new GivenCoordinator(system.ActorOf(actor =>
        {
            actor.Receive<RenewLeases>((_, context) => context.Sender.Tell(new LeasesRenewed()));
            actor.Receive<AttemptResults>(_ => ++results > 1, (sent, _) => repeated.TrySetResult(sent.Results.Single()));
            actor.Receive<AttemptRejected>((rejection, _) => rejected.TrySetResult(rejection));
        }));
        var attempts = system.ActorOf(Props.Create<Attempts>(network.Get<AgentRunner>(), payloads, coordinator, network.Get<StoreFormat>()));
        var id = new AttemptId { TaskId = Tenant.Current.Enter("report"), Token = new Token { Epoch = 1, Number = 1 } };
        var task = new TaskRequest { Id = id.TaskId, Capability = "print", Input = Payload.FromObject(20_000) };

        attempts.Tell(new Attempts.Start(new RunAttempt { AgentId = "shop-1", Attempt = id, Number = 1, IsFirstSend = true, Task = task }, []));
        await payloads.DeleteAsync((await repeated.Task.WaitAsync(Patience)).Output);

        (await rejected.Task.WaitAsync(Patience)).Attempt.ShouldBe(id);
    }
}
