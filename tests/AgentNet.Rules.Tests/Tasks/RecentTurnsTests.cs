using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class RecentTurnsTests
{
    [Theory]
    [InlineData(1, 5)]
    [InlineData(2500, 3)]
    [InlineData(100_000, 1)]
    public void A_snapshot_gets_the_last_turns_without_a_gap(int bytes, int first)
    {
        var turns = new RecentTurns();
        for (var sequence = 1; sequence <= 5; sequence++) turns.Add(new Turn { Sequence = sequence, Events = { new TaskEvent { TaskId = new string('x', 1000) } } });

        turns.Newest(bytes).Select(turn => (int)turn.Sequence).ShouldBe(Enumerable.Range(first, 6 - first));
    }

    [Fact]
    public void A_reader_of_one_task_gets_only_its_turns_and_those_of_its_new_sub_tasks()
    {
        var turns = new RecentTurns();
        TaskEvent[] events =
        [
            new() { TaskId = "own" },
            new() { TaskId = "other" },
            new() { TaskId = "child", Submitted = new TaskRequest { ParentId = "own" } },
            new() { TaskId = "cousin", Submitted = new TaskRequest { ParentId = "other" } },
            new() { TaskId = "child" },
            new() { TaskId = "message", Submitted = new TaskRequest { Agent = "writer@ada" } },
        ];
        foreach (var (index, happened) in events.Index()) turns.Add(new Turn { Sequence = index + 1, Events = { happened } });

        turns.After(0, ["own"]).Select(turn => turn.Sequence).ShouldBe([1, 3, 5]);
        turns.After(3, ["own"]).ShouldBeEmpty();
        turns.After(0, ["writer@ada"]).ShouldHaveSingleItem().Sequence.ShouldBe(6);
    }

    [Fact]
    public void The_oldest_turns_make_room_for_new_ones()
    {
        var turns = new RecentTurns();
        for (var sequence = 1; sequence <= 6; sequence++)
            turns.Add(new Turn { Sequence = sequence, Events = { new TaskEvent { TaskId = new string('x', 1_000_000) } } });

        turns.First.ShouldBe(3);
        turns.All.Select(turn => turn.Sequence).ShouldBe([3, 4, 5, 6]);
        turns.After(5).ShouldHaveSingleItem().Sequence.ShouldBe(6);
        turns.After(long.MaxValue).ShouldBeEmpty();
    }
}
