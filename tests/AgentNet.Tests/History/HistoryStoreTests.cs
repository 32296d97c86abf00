using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tests.Storage;

namespace AgentNet.Tests.History;

/// <summary>On PostgreSQL, the writes of these tests share statements.</summary>
public sealed class HistoryStoreTests : IDisposable
{
    private readonly StoreFolder _folder = new();
    private readonly Database _database;
    private readonly PayloadStore _payloads;
    private readonly HistoryStore _store;

    public HistoryStoreTests()
    {
        _database = _folder.CreateStore();
        _payloads = new PayloadStore(_database);
        _store = new HistoryStore(_database, _payloads);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Tasks_that_write_together_keep_their_own_values_and_share_those_of_their_conversation()
    {
        var shared = new NamedValue("prompt 1", [7], MustBeNew: false) { Owner = "desk@ada" };

        var stored = await Task.WhenAll(Enumerable.Range(0, 60).Select(task => AppendAsync($"task-{task}", (byte)task, shared)));

        stored.ShouldAllBe(isStored => isStored);
        for (var task = 0; task < 60; task++) (await _store.ReadAsync($"task-{task}", default)).Values["step a"].ShouldBe([(byte)task]);
        (await _payloads.FindAsync("desk@ada", "prompt 1")).ShouldBe([7]);
        (await _payloads.FindWritesAsync(DateTimeOffset.MaxValue, 100, default)).Count.ShouldBe(61);
    }

    [Fact]
    public async Task Of_two_attempts_only_one_writes_and_the_other_leaves_nothing()
    {
        var writes = Enumerable.Range(0, 40).Select(number =>
            AppendAsync($"task-{number / 2}", (byte)(number % 2), new NamedValue($"own {number % 2}", [1], MustBeNew: false)));

        foreach (var (task, attempts) in (await Task.WhenAll(writes)).Chunk(2).Index())
        {
            attempts.Count(isStored => isStored).ShouldBe(1);
            var (values, winner) = ((await _store.ReadAsync($"task-{task}", default)).Values, Array.IndexOf(attempts, true));
            values.Keys.Order().ShouldBe([$"own {winner}", "step a"]);
            values["step a"].ShouldBe([(byte)winner]);
        }
    }

    [Fact]
    public async Task A_write_whose_answer_was_lost_succeeds_again()
    {
        await AppendAsync("task", attempt: 1);

        (await AppendAsync("task", attempt: 1)).ShouldBeTrue();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Nothing_is_added_to_a_closed_history_even_by_an_attempt_that_reads_it_afterwards(int rows)
    {
        if (rows > 0) await AppendAsync("task", attempt: 1);

        var closed = await Task.WhenAll(_store.CloseAsync("task", default), _store.CloseAsync("task", default));
        await _store.DecideAsync("task", reuse: true, default);

        var stored = await _store.ReadAsync("task", default);
        stored.IsClosed.ShouldBeTrue();
        closed.Append(stored).ShouldAllBe(history => history.NextRow == rows && history.Values.Count == rows && history.Entries.Count == 0);
        (await _store.AppendAsync("task", stored.NextRow, new HistoryRow { Writer = 7 }, [], default)).ShouldBeFalse();
    }

    // The tests above would also pass if every group failed.
    [Fact]
    public async Task The_database_accepts_the_statements_of_a_group() =>
        (await new PayloadGroupWriter(_database).TryAddAsync([new("a", "one", [1], MustBeNew: true), new("a", "two", [], MustBeNew: false)], default))
            .ShouldBeTrue();

    private Task<bool> AppendAsync(string taskId, byte attempt, params NamedValue[] more) =>
        _store.AppendAsync(taskId, 0, new HistoryRow { Writer = attempt + 1UL }, [new NamedValue("step a", [attempt], MustBeNew: true), .. more], default);
}
