using System.Collections.Concurrent;
using AgentNet.AI.Exchanges;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>In a cluster, each request to the coordinator is a round trip to another node. docs/internals/turn.md lists them.</summary>
public sealed class TurnRequestTests(TurnRequestTests.Node node) : IClassFixture<TurnRequestTests.Node>
{
    private const int MaxTries = 100;

    [Fact]
    [NotUnder(Profile.Oldest, "With earlier defaults, a program's message is not admitted first.")]
    public async Task A_turn_with_a_call_sends_six_requests_and_no_query()
    {
        string[] expected = ["AdmitExchange", "SubmitTasks", "ReserveBudget", "BeginCall", "ReserveBudget", "AttemptResults"];
        var exchanges = node.Services.GetRequiredService<ExchangeClient>();

        // On a busy machine a step may not wait long enough for the next request.
        for (var tries = 0; tries < MaxTries && !node.Requests.SequenceEqual(expected); tries++)
        {
            node.Model.Answer(node.Model.Call("order", "lamp"));
            node.Model.Answer("Done.");
            node.Requests.Clear();
            var request = await exchanges.CreateRequestAsync("support", "alice", [new ChatMessage(ChatRole.User, "Order a lamp.")], null, default);
            ExchangeUpdate? last = null;
            await foreach (var update in exchanges.FollowAsync(await exchanges.SendAsync(request, default), default)) last = update;
            last.ShouldBeOfType<ExchangeUpdate.Ended>().Answer.ShouldBe("Done.");
        }

        node.Requests.ShouldBe(expected);
    }

    public sealed class Node : NodeFixture
    {
        internal StagedModel Model { get; } = new();

        internal ConcurrentQueue<string> Requests { get; } = [];

        protected override IHost Build()
        {
            var builder = TestHost.CreateBuilder(DataFolder);
            builder.UseProfile();
            builder.AddAgentNet(net => net.AddAgent(Model.AsAIAgent(name: "support", tools: [AIFunctionFactory.Create((string input) => input, "order")])));
            builder.Services.AddSingleton<IRequiredActor<Coordinator>>(services => new Listener(NodeSystem.In(services), Requests));
            return builder.Build();
        }
    }

    /// <summary>Passes messages on to the coordinator, and notes all but the periodic ones.</summary>
    private sealed class Listener(ActorSystem system, ConcurrentQueue<string> requests) : MinimalActorRef, IRequiredActor<Coordinator>
    {
        public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath();

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        public IActorRef ActorRef => this;

        public Task<IActorRef> GetAsync(CancellationToken cancellationToken = default) => Task.FromResult(ActorRef);

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is not (RenewLeases or FollowTurns or GetStatistics)) requests.Enqueue(message.GetType().Name);
            ActorRegistry.For(system).Get<Coordinator>().Tell(message, sender);
        }
    }
}
