using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Store;
using AgentNet.Tests.Storage;

namespace AgentNet.Tests.Tasks;

public sealed class EndedTaskReaderTests : IDisposable
{
    private readonly StoreFolder _folder = new();
    private readonly TaskStore _store;
    private readonly EndedTaskReader _reader;

    public EndedTaskReaderTests()
    {
        var database = _folder.CreateDatabase();
        database.Initialize();
        _store = new TaskStore(database);
        _reader = new EndedTaskReader(_store);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Requests_at_the_same_time_find_their_own_tasks_only()
    {
        await _store.SaveAsync([.. Enumerable.Range(1, 100).Select(number => Ended($"{number}", number))], afterTurn: 0, turn: 1);

        var found = await Task.WhenAll(Enumerable.Range(1, 200).Select(number => Task.Run(() => FindAsync($"{number}", $"{number}", $"{number + 1}"))));

        for (var number = 1; number <= 200; number++)
            found[number - 1].ShouldBe(Enumerable.Range(number, 2).Where(one => one <= 100).Select(one => $"{one}"));
    }

    [Fact]
    public async Task A_task_is_found_by_the_next_request_after_it_was_stored()
    {
        (await FindAsync("a")).ShouldBeEmpty();

        await _store.SaveAsync([Ended("a", 1)], afterTurn: 0, turn: 1);

        (await FindAsync("a")).ShouldBe(["a"]);
        (await FindAsync([.. Enumerable.Range(1, 2000).Select(number => $"{number}"), "a"])).ShouldBe(["a"]);
    }

    private static TaskInfo Ended(string id, long number) => new() { Request = new TaskRequest { Id = id, Capability = "echo" }, State = TaskState.Completed, Number = number };

    private async Task<List<string>> FindAsync(params string[] ids) => [.. (await _reader.FindAsync(ids, CancellationToken.None)).Select(task => task.Id)];
}
