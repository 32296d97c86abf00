using AgentNet.Messages;
using Akka.Actor;

namespace AgentNet.Tests.Common;

public sealed class ActorRequestsTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_singleton_that_is_behind_gets_no_further_copies_and_its_last_answer_counts()
    {
        using var system = ActorSystem.Create("test");
        var singleton = system.ActorOf(Props.Create(() => new Behind()));

        var answer = await singleton.SendToSingletonAsync(new GetStatistics(), size: 0, CancellationToken.None);

        answer.ShouldBe("copy 2 of 2");
    }

    /// <summary>Answers the first copy when the second arrives, and the second only after the time at which a third would have come.</summary>
    private sealed class Behind : ReceiveActor, IWithTimers
    {
        private readonly List<IActorRef> _senders = [];

        public Behind()
        {
            Receive<GetStatistics>(_ =>
            {
                _senders.Add(Sender);
                if (_senders.Count != 2) return;

                _senders[0].Tell("copy 1");
                Timers.StartSingleTimer("answer", "answer", TimeSpan.FromSeconds(3));
            });
            Receive<string>(_ => _senders[^1].Tell($"copy 2 of {_senders.Count}"));
        }

        public ITimerScheduler Timers { get; set; } = null!;
    }
}
