using System.Text;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Tests.Tasks;

/// <summary>The journal of a running network is cut by size and by age.</summary>
public sealed class JournalRetentionTests : IAsyncLifetime
{
    private readonly ForwardClock _clock = new();
    private readonly LocalCluster _network;

    public JournalRetentionTests() => _network = new(net =>
    {
        net.Services.AddSingleton<TimeProvider>(_clock);
        net.AddAgent("echoer", "echo", (string text) => text);
    });

    private TaskClient Tasks => _network.Get<TaskClient>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _network.DisposeAsync();

    [Fact]
    [Trait("Speed", "Slow")]
    [NotUnder(Profile.Sealed, "It searches the store for plain text.")]
    public async Task A_quiet_network_deletes_expired_content_and_keeps_open_tasks_and_ids()
    {
        await _network.StartNodeAsync("", ("AgentNet:Tasks:Retention", "2s"), ("AgentNet:Tasks:EventsPerSnapshot", "2"));
        await Tasks.SubmitAsync(new TaskRequest(Echo("later", "marlin")) { StartAt = _clock.GetUtcNow().AddDays(9).ToUnixTimeMilliseconds() });
        var events = await ReadUntilEndAsync(Tasks.RunStreamingAsync(Echo("old", "swordfish")), "old");
        await Wait.UntilAsync(ReadStoreAsync, stored => stored.Contains("swordfish") && stored.Contains("marlin"));

        await AdvanceUntilAsync(async () => !(await ReadStoreAsync()).Contains("swordfish"));
        await AdvanceUntilAsync(async () => await Record.ExceptionAsync(() => Tasks.WaitAsync("old")) is AgentNetException { Code: "unknown-task" });

        (await Should.ThrowAsync<AgentNetException>(() => Tasks.FollowAsync(events[0].Id))).Code.ShouldBe("events-expired");
        await Tasks.RunAsync(Echo("new", "tuna"));
        (await ReadUntilEndAsync(Tasks.FollowAsync(EventId.EndOf(0)), "new")).ShouldNotContain(happened => happened.TaskId == "old");

        await _network.RestartAsync(("AgentNet:Defaults", TestDefaults.Newest));
        (await Tasks.GetAsync("later")).State.ShouldBe(TaskState.Pending);
        (await Should.ThrowAsync<AgentNetException>(() => Tasks.SubmitAsync(Echo("old", "swordfish")))).Code.ShouldBe(Problem.TaskDeleted);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_start_replays_little_of_ended_work_and_streams_still_resume_before_it()
    {
        await _network.StartNodeAsync("", ("AgentNet:Tasks:Retention", "1d"), ("AgentNet:Tasks:EventsPerSnapshot", "500000"));
        var first = (await ReadUntilEndAsync(Tasks.RunStreamingAsync(Echo("first", "x")), "first"))[0];
        for (var number = 0; number < 100; number++) await Tasks.RunAsync(Echo($"large-{number}", new string('x', 15_000)));

        await Wait.UntilAsync(() => ReadAsync("SELECT COUNT(*) FROM journal_index WHERE is_snapshot = 1"), count => count == 1);
        await _network.RestartAsync();

        const string Tail = "SELECT COALESCE(SUM(length(message)), 0) FROM journal WHERE sequence_number > (SELECT MAX(sequence_number) FROM snapshot)";
        (await ReadAsync(Tail)).ShouldBeLessThan(1_500_000);
        (await ReadUntilEndAsync(Tasks.FollowAsync(first.Id), "large-99")).Count(happened => happened.Ended is not null).ShouldBe(101);
        using (Tenant.UseAll()) (await Tasks.GetStatisticsAsync()).Totals.Completed.ShouldBe(101);
    }

    private static TaskRequest Echo(string id, string text) => new() { Id = id, Capability = "echo", Input = Payload.FromObject(text) };

    private static async Task<List<TaskEvent>> ReadUntilEndAsync(Task<IAsyncEnumerable<TaskEvent>> stream, string taskId)
    {
        List<TaskEvent> events = [];
        await foreach (var happened in await stream)
        {
            events.Add(happened);
            if (happened.TaskId == taskId && happened.Ended is not null) break;
        }

        return events;
    }

    /// <summary>Small steps, since the coordinator would take a long one for a pause.</summary>
    private Task AdvanceUntilAsync(Func<Task<bool>> holds) => Wait.UntilAsync(() =>
    {
        _clock.Advance(TimeSpan.FromMilliseconds(200));
        return holds();
    });

    private Task<long> ReadAsync(string sql) => _network.Get<Database>().ReadAsync(db => db.ReadValueAsync<long>($"{new SqlPart(sql)}", default));

    private async Task<string> ReadStoreAsync() => string.Concat((await _network.Get<Database>().ReadAsync(db => db.ReadListAsync<byte[]>(
        $"SELECT message FROM journal UNION ALL SELECT snapshot FROM snapshot UNION ALL SELECT info FROM tasks", default))).Select(Encoding.Latin1.GetString));

    private sealed class ForwardClock : TimeProvider
    {
        private TimeSpan _ahead;

        public void Advance(TimeSpan time) => _ahead += time;

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _ahead;

        public override long GetTimestamp() => base.GetTimestamp() + (long)(_ahead.TotalSeconds * TimestampFrequency);
    }
}
