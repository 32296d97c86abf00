using AgentNet.Common;
using AgentNet.Messages;
using Akka.Actor;

namespace AgentNet.Tests.Common;

public sealed class ActorRequestsTests
{
    [Fact]
    public async Task A_late_refusal_does_not_hide_that_a_repeated_command_was_accepted()
    {
        using var system = ActorSystem.Create("test");
        var singleton = system.ActorOf(Props.Create(() => new Behind()));

        var answer = await singleton.SendToSingletonAsync(new GetStatistics(), size: 0, CancellationToken.None);

        answer.ShouldBe("accepted");
    }

    /// <summary>Refuses the first copy of a command when the second arrives, and accepts all others.</summary>
    private sealed class Behind : ReceiveActor
    {
        private IActorRef? _first;

        public Behind() => Receive<GetStatistics>(_ =>
        {
            if (_first is null)
            {
                _first = Sender;
                return;
            }

            _first.Tell("refused");
            Sender.Tell("accepted");
        });
    }
}
