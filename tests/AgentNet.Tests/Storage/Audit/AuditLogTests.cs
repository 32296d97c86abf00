using AgentNet.Audit;
using AgentNet.Rules.Tests;
using AgentNet.Storage;
using AgentNet.Storage.Audit;
using AgentNet.Tests.Storage;
using LinqToDB.Data;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Audit;

public sealed class AuditLogTests : IDisposable
{
    private readonly StoreFolder _folder = new();
    private readonly SettableClock _clock = new();
    private readonly Database _database;
    private readonly AuditStore _store;
    private readonly AuditLog _log;

    public AuditLogTests()
    {
        _database = _folder.CreateStore();
        _store = new AuditStore(_database);
        _log = CreateLog();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_newest_rows_come_first_and_can_be_filtered()
    {
        _log.Record(new AuditEntry("agents.pause", "greeter-1") { Client = "ops", Role = "operator" });
        _log.Record(new AuditEntry("tasks.post", "refund", "not-allowed") { Client = "shop", Tenant = "acme" });

        (await FindAsync(new FindAudit())).ShouldBe(["tasks.post", "agents.pause"]);
        (await FindAsync(new FindAudit { Client = "ops" })).ShouldBe(["agents.pause"]);
        (await FindAsync(new FindAudit { Tenant = "acme" })).ShouldBe(["tasks.post"]);
        (await FindAsync(new FindAudit { Outcome = "not-allowed" })).ShouldBe(["tasks.post"]);
        (await FindAsync(new FindAudit { Action = "agents" })).ShouldBe(["agents.pause"]);
        (await FindAsync(new FindAudit { Action = "agent" })).ShouldBeEmpty();
        (await FindAsync(new FindAudit { Since = _clock.GetUtcNow().AddSeconds(1) })).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_search_merges_actions_and_finds_rows_whose_times_are_out_of_order()
    {
        var now = _clock.GetUtcNow();
        (string Action, int Minute)[] rows = [("tasks.post", 5), ("tasks.end", 1), ("tasksets.post", 6), ("tasks.use.pay", 0), ("tasks.post", 7)];
        await _store.AppendAsync([.. rows.Select(row => AuditRow.Of(new AuditEntry(row.Action, "", AuditEntry.Done), now.AddMinutes(row.Minute)))]);

        (await FindAsync(new FindAudit { Action = "tasks", Limit = 3 })).ShouldBe(["tasks.post", "tasks.use.pay", "tasks.end"]);
        (await FindAsync(new FindAudit { Since = now.AddMinutes(5), Until = now.AddMinutes(7) })).ShouldBe(["tasksets.post", "tasks.post"]);
        (await FindAsync(new FindAudit { Until = now.AddMinutes(5), Outcome = AuditEntry.Done })).ShouldBe(["tasks.use.pay", "tasks.end"]);
    }

    [Fact]
    public async Task A_row_that_cannot_be_written_is_tried_again_although_no_other_follows()
    {
        var clock = new CountingClock();
        using var log = new AuditLog(_store, _database, clock, NullLogger<AuditLog>.Instance);
        await _database.WriteAsync([$"ALTER TABLE audit RENAME TO away"]);
        await log.StartAsync(default);

        log.Record(new AuditEntry("agents.pause", "greeter-1"));
        await Wait.UntilAsync(() => clock.Timers, value => value > 1);
        await _database.WriteAsync([$"ALTER TABLE away RENAME TO audit"]);

        await Wait.UntilAsync(() => _store.FindAsync(new FindAudit()), found => found.Count > 0);
        await log.StopAsync(default);
        (await FindAsync(new FindAudit())).ShouldBe(["agents.pause"]);
    }

    [Fact]
    public async Task A_client_that_keeps_asking_does_not_fill_the_log()
    {
        for (var request = 0; request < 1000; request++) _log.Record(new AuditEntry("tasks.get", "", "sign-in-required") { Client = "10.0.0.7" });

        (await _log.FindAsync(new FindAudit())).ShouldHaveSingleItem().Count.ShouldBe(1000);
    }

    [Fact]
    public async Task The_name_of_a_person_is_not_in_the_log_but_finds_the_conversation()
    {
        _log.Record(new AuditEntry("agents.forget", "writer@alice"));
        _log.Record(new AuditEntry("agents.forget", "writer@bob"));

        (await _log.FindAsync(new FindAudit { Target = "writer@alice" })).ShouldHaveSingleItem().Entry.Target.ShouldStartWith("writer@");
        (await _log.FindAsync(new FindAudit())).ShouldNotContain(row => row.Entry.Target.Contains("alice"));
    }

    [Fact]
    public async Task Nodes_that_write_at_the_same_time_add_to_one_chain()
    {
        await Task.WhenAll(Enumerable.Range(0, 4).Select(node => Task.Run(async () =>
        {
            var log = CreateLog();
            for (var row = 0; row < 25; row++)
            {
                log.Record(new AuditEntry("state.put", $"{node}-{row}"));
                await log.FindAsync(new FindAudit { Limit = 1 });
            }
        })));

        var report = await _log.VerifyAsync();
        (report.Rows, report.Problems.Count).ShouldBe((100, 0));
    }

    [Theory]
    [InlineData("UPDATE audit SET client = 'bob' WHERE number = 3", "Row 3 was changed.")]
    [InlineData("DELETE FROM audit WHERE number IN (2, 3)", "Rows 2 to 3 are missing.")]
    [InlineData("DELETE FROM audit WHERE number = 1", "Row 1 is missing.")]
    [InlineData("DELETE FROM audit WHERE number > 4", "Row 5 is missing.")]
    [InlineData("UPDATE audit SET previous = substr(previous, 1, 1) WHERE number = 3", "Row 2 was replaced: row 3 contains another hash.", "Row 3 was changed.")]
    public async Task Every_row_that_was_changed_or_deleted_is_named(string change, params string[] problems)
    {
        for (var row = 1; row <= 5; row++) _log.Record(new AuditEntry("state.put", $"{row}"));
        var report = await _log.VerifyAsync();
        report.Problems.ShouldBeEmpty();

        using (var db = _database.Open()) db.Execute(change);

        (await _log.VerifyAsync(report.Head)).Problems.ShouldBe(problems);
    }

    [Fact]
    public async Task Rows_that_were_added_in_place_of_deleted_ones_do_not_hide_them()
    {
        _log.Record(new AuditEntry("agents.pause", "greeter-1"));
        var head = (await _log.VerifyAsync()).Head;
        using (var db = _database.Open()) db.Execute("DELETE FROM audit");
        _log.Record(new AuditEntry("agents.resume", "greeter-1"));

        (await _log.VerifyAsync()).Problems.ShouldBeEmpty();
        (await _log.VerifyAsync(head)).Problems.ShouldHaveSingleItem().ShouldStartWith("Row 1 was replaced");
    }

    [Fact]
    public async Task Expired_rows_are_not_missing()
    {
        _log.Record(new AuditEntry("state.put", "old"));
        await _log.FindAsync(new FindAudit());
        _clock.Set(by: TimeSpan.FromDays(100));
        _log.Record(new AuditEntry("state.put", "new"));
        await _log.FindAsync(new FindAudit());

        (await _store.DeleteExpiredAsync(_clock.GetUtcNow().AddDays(-90), _clock.GetUtcNow(), default)).ShouldBeFalse();

        (await FindAsync(new FindAudit())).ShouldBe(["audit.expire", "state.put"]);
        (await _log.VerifyAsync()).Problems.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("12")]
    [InlineData("x-00")]
    public async Task What_is_no_head_is_refused(string head) => (await Should.ThrowAsync<AgentNetException>(() => _log.VerifyAsync(head))).Code.ShouldBe("invalid-request");

    private AuditLog CreateLog() => new(new AuditStore(_database), _database, _clock, NullLogger<AuditLog>.Instance);

    private async Task<IEnumerable<string>> FindAsync(FindAudit query) => (await _log.FindAsync(query)).Select(row => row.Entry.Action);

    private sealed class CountingClock : TimeProvider
    {
        public int Timers { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Timers++;
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
