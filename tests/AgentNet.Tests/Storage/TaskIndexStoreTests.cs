using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Store;
using LinqToDB.Data;

namespace AgentNet.Tests.Storage;

public sealed class TaskIndexStoreTests : IDisposable
{
    private const long Minute = TimeSpan.MillisecondsPerMinute;
    private const long Start = 30_000_000 * Minute;

    private static readonly string[] Agents = ["writer-1", "writer-2", "writer@ada", "writer@bob@ada", "writer-extra-1", "mailer@ada", ""];
    private static readonly TaskState[] States = [TaskState.Completed, TaskState.Pending, TaskState.Failed, TaskState.TimedOut, TaskState.Cancelled];

    private readonly StoreFolder _folder = new();
    private readonly Random _random = new(1);
    private readonly Dictionary<long, TaskInfo> _stored = [];
    private readonly Database _database;
    private readonly TaskStore _store;
    private long _turn;

    public TaskIndexStoreTests()
    {
        _database = _folder.CreateStore();
        _store = new TaskStore(_database);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Searches_find_all_that_match_while_tasks_are_stored_wake_and_expire()
    {
        await SaveAsync(CreateTasks());
        await CheckSearchesAsync();

        var woken = _stored.Values.Where(task => task.EndedAt == 0 && task.Number % 2 == 0).ToList();
        var failed = woken.Select(task => new TaskInfo(task) { State = TaskState.Failed, EndedAt = Start + (500 * Minute), AsleepSince = 0 });
        await SaveAsync([.. woken, .. failed]);
        await ExpireAsync(Start + (100 * Minute) + 1);
        await CheckSearchesAsync();
    }

    [Fact]
    public async Task Tasks_that_an_earlier_version_has_stored_are_found_at_once_and_indexed_by_the_next_cleanup()
    {
        await SaveAsync(CreateTasks());
        var entries = Count("task_terms");
        await _database.WriteAsync(
        [
            $"DELETE FROM task_terms WHERE block > 20",
            $"UPDATE task_counts SET count = 1",
            StoredSettings.Save(TaskStore.StoredTurn, $"{++_turn}"),
        ]);
        await CheckSearchesAsync();

        await ExpireAsync(0);

        (await _database.ReadAsync(db => TaskIndexStore.FindStartAsync(db, default))).ShouldBe(0);
        Count("task_terms").ShouldBe(entries);
        await CheckSearchesAsync();
    }

    [Fact]
    public async Task Nothing_remains_of_expired_tasks()
    {
        await SaveAsync(CreateTasks().FindAll(task => task.EndedAt > 0));

        await ExpireAsync(Start + (1000 * Minute));

        (Count("tasks"), Count("task_terms"), Count("task_counts")).ShouldBe((0, 0, 0));
    }

    [Fact]
    public async Task Similar_tasks_share_their_entries()
    {
        var request = new TaskRequest { Capability = "write", Agent = "writer-1" };
        await SaveAsync([.. Enumerable.Range(0, 6400).Select(number => new TaskInfo
        {
            Number = number, Request = new(request) { Id = $"t{number}" }, State = TaskState.Completed, SubmittedAt = Start, EndedAt = Start,
        })]);

        Count("task_terms").ShouldBe(500);
    }

    /// <summary>Few tasks in many blocks, some of them from a clock that was behind.</summary>
    private List<TaskInfo> CreateTasks() => [.. Enumerable.Range(1, 400).Select(index =>
    {
        var (state, at) = (States[Skewed(States.Length)], Start + (Minute * (index % 50 == 0 ? index / 3 : index)));
        var request = new TaskRequest
        {
            Id = $"{(Skewed(2) == 0 ? "" : "acme~")}t{index}",
            Capability = $"work{Skewed(4)}",
            Agent = Agents[_random.Next(Agents.Length)],
            Labels = { $"shop={Skewed(6)}", $".id={index % 7}" },
        };
        var task = new TaskInfo { Number = index * 23, Request = request, State = state, SubmittedAt = at };
        return state == TaskState.Pending ? new TaskInfo(task) { AsleepSince = at, RetryAt = 2 * Start } : new TaskInfo(task) { EndedAt = at + 1 };
    })];

    private int Skewed(int count) => Math.Min(_random.Next(count), _random.Next(count));

    private async Task CheckSearchesAsync()
    {
        var searches = """
            "capability": "work3"
            "capability": "none"
            "agent": "writer"
            "agent": "writer-2"
            "agent": "@ada"
            "labels": ["shop=5"]
            "labels": ["shop=0", ".id=3"], "capability": "work2"
            "states": ["CANCELLED"]
            "states": ["PENDING", "TIMED_OUT"]
            "states": ["PENDING"], "capability": "work1"
            "states": ["PENDING"], "tenant": "acme"
            "states": ["FAILED"], "tenant": "acme"
            "states": ["COMPLETED"], "tenant": "acme"
            "submittedAfter": 1800007200000
            "submittedAfter": 1800006600001, "submittedBefore": 1800012000000, "agent": "writer"
            """;
        foreach (var search in searches.Split('\n'))
        {
            var query = FindTasks.Parser.ParseJson($"{{{search}}}");
            var expected = _stored.Values.Where(query.Fits).Select(task => task.Number).OrderDescending().ToList();
            (await _store.CountAsync(query)).ShouldBe(expected.Count, search);

            var found = new List<long>();
            while (await _store.FindAsync(new FindTasks(query) { BeforeNumber = found.LastOrDefault(), Limit = 40 }) is [_, ..] page)
                found.AddRange(page.Select(task => task.Number));
            found.ShouldBe(expected, search);
        }
    }

    private async Task SaveAsync(List<TaskInfo> tasks)
    {
        _turn = await _store.SaveAsync(tasks, _turn, _turn + 1);
        foreach (var task in tasks) _stored[task.Number] = task;
    }

    private async Task ExpireAsync(long time)
    {
        await _store.DeleteAsync(DateTimeOffset.FromUnixTimeMilliseconds(time));
        foreach (var task in _stored.Values.Where(task => task.EndedAt > 0 && task.EndedAt < time).ToList()) _stored.Remove(task.Number);
    }

    private int Count(string table) => _database.Read(db => db.Execute<int>($"SELECT COUNT(*) FROM {table}"));
}
