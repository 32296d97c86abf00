using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Agents.Running;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Akka.Actor;
using Akka.Hosting;

namespace AgentNet.Tests.Agents;

/// <summary>Attempts that reach their node after their lease, because they have waited in a socket or a mailbox.</summary>
public sealed class LateAttemptTests
{
    private const long Hour = 3_600_000;

    private readonly Clock _clock = new();

    [Fact]
    public async Task An_attempt_whose_task_has_ended_elsewhere_does_not_start()
    {
        var charged = new ConcurrentQueue<string>();
        await using var network = await LocalCluster.StartAsync(nodes: 1, net => net.AddAgent("shop", "charge", (string order) =>
        {
            charged.Enqueue(order);
            return order;
        }));
        var tasks = network.Get<TaskClient>();
        await tasks.RunAsync(new TaskRequest { Id = "order", Capability = "charge", Input = Payload.FromObject("order") });
        var ended = (await tasks.GetAsync("order")).Attempts[^1];
        var id = new AttemptId { TaskId = Tenant.Current.Enter("order"), Token = ended.Token };
        var now = await network.Get<IRequiredActor<Coordinator>>().ActorRef.Ask<LeasesRenewed>(new RenewLeases());
        var attempts = network.Get<IRequiredActor<Attempts>>().ActorRef;
        var late = new RunAttempt
        {
            AgentId = ended.AgentId, Attempt = id, Number = 1, IsFirstSend = true, ClockEpoch = now.ClockEpoch, RenewedAt = now.RenewedAt - 10_000,
            Task = new TaskRequest { Id = id.TaskId, Capability = "charge", Input = Payload.FromObject("order") },
        };
        await attempts.Ask<AttemptsFinished>(new FinishAttempts());

        attempts.Tell(new Attempts.Start(late, []));
        await attempts.Ask<AttemptsFinished>(new FinishAttempts());

        charged.ShouldBe(["order"]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000 * Hour)]
    public void An_attempt_starts_at_once_only_if_it_cannot_be_old_whatever_the_clock_of_the_coordinator_shows(long uptime)
    {
        var leases = new LeaseClock(_clock);
        leases.IsFresh(SentAt(uptime)).ShouldBeFalse();
        leases.Accept(leases.BeginRequest(), AnsweredAt(uptime)).ShouldBeTrue();

        _clock.Pass(60_000);

        leases.IsFresh(SentAt(uptime + 59_900)).ShouldBeTrue();
        leases.IsFresh(SentAt(uptime + 58_000)).ShouldBeFalse();
        leases.IsFresh(new RunAttempt(SentAt(uptime + 59_900)) { ClockEpoch = 2 }).ShouldBeFalse();
    }

    [Fact]
    public void The_coordinator_is_asked_after_a_suspension_and_when_the_clocks_may_have_drifted()
    {
        var leases = new LeaseClock(_clock);
        leases.Accept(leases.BeginRequest(), AnsweredAt(0));
        _clock.Pass(Hour);
        leases.IsFresh(SentAt(Hour)).ShouldBeFalse();

        leases.Accept(leases.BeginRequest(), AnsweredAt(Hour));
        leases.IsFresh(SentAt(Hour)).ShouldBeTrue();
        _clock.Time += TimeSpan.FromSeconds(10);
        leases.IsFresh(SentAt(Hour)).ShouldBeFalse();
    }

    [Fact]
    public void An_attempt_of_an_earlier_version_is_always_confirmed_first()
    {
        var leases = new LeaseClock(_clock);

        leases.Accept(leases.BeginRequest(), new LeasesRenewed()).ShouldBeTrue();

        leases.IsFresh(new RunAttempt()).ShouldBeFalse();
    }

    [Fact]
    public void A_late_answer_confirms_nothing_unless_all_answers_are_slow()
    {
        var leases = new LeaseClock(_clock);
        LeaseClock.Request[] beforeFreeze = [leases.BeginRequest(), leases.BeginRequest()];
        _clock.Pass(3000);
        foreach (var request in beforeFreeze) leases.Accept(request, AnsweredAt(0)).ShouldBeFalse();

        bool[] accepted = [AnswerAfter(3000), AnswerAfter(3000), AnswerAfter(10), AnswerAfter(3000)];

        accepted.ShouldBe([true, true, true, false]);

        bool AnswerAfter(long milliseconds)
        {
            var request = leases.BeginRequest();
            _clock.Pass(milliseconds);
            return leases.Accept(request, AnsweredAt(0));
        }
    }

    private static RunAttempt SentAt(long uptime) => new() { ClockEpoch = 1, RenewedAt = uptime };

    private static LeasesRenewed AnsweredAt(long uptime) => new() { ClockEpoch = 1, RenewedAt = uptime };

    /// <summary>A clock whose time of day can move while its monotonic time stands still.</summary>
    private sealed class Clock : TimeProvider
    {
        private long _uptime;

        public DateTimeOffset Time { get; set; } = DateTimeOffset.UnixEpoch;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => _uptime;

        public override DateTimeOffset GetUtcNow() => Time;

        public void Pass(long milliseconds)
        {
            _uptime += milliseconds;
            Time += TimeSpan.FromMilliseconds(milliseconds);
        }
    }
}
