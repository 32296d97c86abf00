using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Feed;
using Akka.Actor;
using static AgentNet.Tasks.TaskFeed;

namespace AgentNet.Tests.Tasks;

/// <summary>A node's feed, whose coordinator is the test.</summary>
public sealed class TaskFeedTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly ActorSystem _system = ActorSystem.Create("test");
    private readonly TaskResults _results = new(TimeProvider.System);
    private readonly Inbox _coordinator;
    private readonly IActorRef _feed;

    public TaskFeedTests()
    {
        _coordinator = Inbox.Create(_system);
        var coordinator = new GivenCoordinator(_coordinator.Receiver);
        _feed = _system.ActorOf(Props.Create(() => new TaskFeed(coordinator, new CoordinatorClock(TimeProvider.System), _results)));
        NextRequest().ShouldBe(0);
    }

    public void Dispose() => _system.Dispose();

    [Fact]
    public async Task A_result_is_told_to_all_who_wait_for_it_and_to_those_who_ask_later()
    {
        var waiting = new[] { ResultOf("a"), ResultOf("a") };
        Tell(1, "a");

        foreach (var result in waiting) (await result).ShouldNotBeNull().AgentId.ShouldBe("agent of a");
        (await ResultOf("a")).ShouldNotBeNull();
    }

    [Fact]
    public async Task A_lost_turn_is_asked_for_and_read()
    {
        Tell(1, "a");
        Tell(3, "c");
        NextRequest().ShouldBe(1);
        Tell(2, "b");
        Tell(3, "c");

        foreach (var id in (string[])["a", "b", "c"]) (await ResultOf(id)).ShouldNotBeNull();
    }

    [Fact]
    public async Task Whoever_waits_looks_into_the_store_when_turns_were_missed()
    {
        Tell(1, "a");
        var (result, turns) = (ResultOf("b"), TurnsAfter(1));
        _feed.Tell(new TurnsForgotten { Last = 8 });
        Tell(9, "i");

        (await result).ShouldBeNull();
        (await turns).ShouldSatisfyAllConditions(read => read.IsWhole.ShouldBeFalse(), read => read.Last.ShouldBe(8));
        (await ResultOf("i")).ShouldNotBeNull();
    }

    [Fact]
    public async Task Turns_are_followed_one_after_another()
    {
        Tell(1, "a");
        Tell(2, "b");
        Tell(3, "c");

        (await TurnsAfter(1)).ShouldSatisfyAllConditions(read => Numbers(read).ShouldBe([2, 3]), read => read.IsWhole.ShouldBeTrue());
        var next = TurnsAfter(3);
        Tell(4, "d");
        Numbers(await next).ShouldBe([4]);
    }

    [Fact]
    public async Task A_reader_of_some_tasks_sleeps_through_the_turns_of_others()
    {
        Tell(1, "a");
        Tell(2, "b");
        var (own, below) = (TurnsAfter(1, "a", "c"), TurnsAfter(2, "parent"));
        Tell(3, "b");
        Tell(4, "c");
        _feed.Tell(new Turn { Sequence = 5, Events = { new TaskEvent { TaskId = "child", Submitted = new TaskRequest { ParentId = "parent" } } } });

        Numbers(await own).ShouldBe([4]);
        Numbers(await below).ShouldBe([5]);
        Numbers(await TurnsAfter(3, "c")).ShouldContain(4);
    }

    [Fact]
    public async Task A_reader_of_some_tasks_learns_of_missed_turns_and_does_not_wait_for_ever()
    {
        Tell(1, "a");
        var (missed, late) = (TurnsAfter(1, "c"), _feed.Ask<TurnsRead>(new WaitForTurns(1, TimeSpan.Zero) { TaskIds = new HashSet<string> { "c" } }, Patience));
        (await late).Turns.ShouldBeEmpty();

        _feed.Tell(new TurnsForgotten { Last = 8 });

        (await missed).IsWhole.ShouldBeFalse();
    }

    [Fact]
    public async Task A_stream_goes_on_at_a_node_that_has_just_started()
    {
        var ahead = TurnsAfter(6);
        var behind = TurnsAfter(2);
        _feed.Tell(new TurnsForgotten { Last = 4 });
        foreach (var number in (long[])[5, 6, 7]) Tell(number, "a");

        Numbers(await ahead).ShouldBe([7]);
        (await behind).IsWhole.ShouldBeFalse();
    }

    [Fact]
    public async Task A_stream_may_begin_with_what_happens_next()
    {
        var start = TurnsAfter(-1);
        _feed.Tell(new TurnsForgotten { Last = 4 });

        // Whoever begins now learns from where, so that nothing is lost between this question and the next.
        (await start).ShouldBeEquivalentTo(new TurnsRead([], IsWhole: true, Last: 4));
        (await TurnsAfter(-1)).Last.ShouldBe(4);
    }

    [Fact]
    public async Task Nobody_waits_for_ever()
    {
        Tell(1, "a");

        (await _results.WaitAsync("b", TimeSpan.Zero, default)).ShouldBeNull();
        (await _feed.Ask<TurnsRead>(new WaitForTurns(5, TimeSpan.Zero), Patience)).ShouldBeEquivalentTo(new TurnsRead([], IsWhole: true, Last: 5));
    }

    [Fact]
    public async Task A_paused_feed_resumes_at_the_last_turn_and_reports_those_that_it_has_skipped()
    {
        _results.UseRelay(new RelayClient(ActorRefs.Nobody, ActorRefs.Nobody));
        _feed.Tell(new LastTurn { Sequence = 7 });

        (await TurnsAfter(5)).IsWhole.ShouldBeFalse();
        await Wait.UntilAsync(() => (FollowTurns)_coordinator.Receive(Patience), follow => follow is { After: 7, Paused: false });

        // This answer was on its way when the feed resumed.
        _feed.Tell(new LastTurn { Sequence = 8 });
        Tell(8, "a");
        Numbers(await TurnsAfter(7)).ShouldBe([8]);
    }

    [Fact]
    public async Task A_paused_feed_reads_the_turns_that_arrive_anyway()
    {
        _results.UseRelay(new RelayClient(ActorRefs.Nobody, ActorRefs.Nobody));
        var result = ResultOf("a");
        Tell(1, "a");

        (await result).ShouldNotBeNull();
        Numbers(await TurnsAfter(0)).ShouldBe([1]);
    }

    private long NextRequest() => ((FollowTurns)_coordinator.Receive(Patience)).After;

    private Task<TaskEnded?> ResultOf(string id) => _results.WaitAsync(id, Patience, default);

    private Task<TurnsRead> TurnsAfter(long after) => _feed.Ask<TurnsRead>(new WaitForTurns(after, Patience), Patience);

    private Task<TurnsRead> TurnsAfter(long after, params string[] taskIds) =>
        _feed.Ask<TurnsRead>(new WaitForTurns(after, Patience) { TaskIds = taskIds.ToHashSet() }, Patience);

    private static IEnumerable<long> Numbers(TurnsRead read) => read.Turns.Select(turn => turn.Sequence);

    /// <summary>A turn in which this task ended.</summary>
    private void Tell(long sequence, string id) => _feed.Tell(new Turn
    {
        Sequence = sequence,
        Events = { new TaskEvent { TaskId = id, Ended = new TaskEnded { State = TaskState.Completed, AgentId = $"agent of {id}" } } },
    });
}
