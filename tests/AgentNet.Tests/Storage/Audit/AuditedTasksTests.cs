using AgentNet.Audit;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Storage.Audit;
using AgentNet.Tests.Storage;
using Google.Protobuf;
using LinqToDB.Data;

namespace AgentNet.Tests.Audit;

public sealed class AuditedTasksTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly StoreFolder _folder = new();
    private readonly Database _database;
    private readonly AuditStore _audit;
    private readonly TaskStore _tasks;

    public AuditedTasksTests()
    {
        _database = _folder.CreateDatabase();
        _database.Initialize();
        (_audit, _tasks) = (new AuditStore(_database), new TaskStore(_database));
    }

    public async Task InitializeAsync()
    {
        for (var turn = 1; turn <= 20; turn++) await _tasks.SaveAsync([Ended(2 * turn), Ended((2 * turn) + 1)], turn - 1, turn);
    }

    public Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task Ten_deleted_rows_and_one_changed_byte_are_named()
    {
        var report = await AuditVerifier.VerifyAsync(_audit);
        (report.Rows, report.Tasks, report.Problems.Count).ShouldBe((20, 40, 0));

        var info = Ended(4).ToByteArray();
        info[^1] = 7;
        _database.Write([$"DELETE FROM audit WHERE number > 10", $"UPDATE tasks SET info = {info} WHERE id = 'order-4'"]);

        (await AuditVerifier.VerifyAsync(_audit, report.Head)).Problems.ShouldBe(["Rows 11 to 20 are missing.", "Task order-4 was changed after it had ended."]);
    }

    [Theory]
    [InlineData("UPDATE tasks SET state = 5 WHERE id = 'order-4'", "Task order-4 was changed after it had ended.")]
    [InlineData("DELETE FROM tasks WHERE id IN ('order-4', 'order-5')", "Row 2 has tasks that are missing: number 4, 5.")]
    [InlineData("DELETE FROM audit_tasks WHERE number = 2", "Row 2 has lost the hashes of its tasks.")]
    [InlineData("UPDATE audit_tasks SET content = substr(content, 1, 0) WHERE number = 2", "Row 2 was changed.")]
    public async Task Each_wrong_task_is_named(string change, string problem)
    {
        Change(change);

        (await AuditVerifier.VerifyAsync(_audit)).Problems.ShouldBe([problem]);
    }

    [Fact]
    public async Task A_changed_result_that_is_too_large_for_its_row_is_noticed()
    {
        var task = Ended(50);
        task.Result = await new PayloadStore(_database).SaveAsync(task.Request.Id, new byte[20_000]);
        await _tasks.SaveAsync([task], 20, 21);
        (await AuditVerifier.VerifyAsync(_audit)).Problems.ShouldBeEmpty();

        Change("UPDATE payloads SET content = substr(content, 1, 1)");

        (await AuditVerifier.VerifyAsync(_audit)).Problems.ShouldBe(["Task order-50 was changed after it had ended."]);
    }

    [Fact]
    public async Task A_missing_result_is_noticed()
    {
        var task = Ended(50);
        task.Result = await new PayloadStore(_database).SaveAsync(task.Request.Id, new byte[20_000]);
        await _tasks.SaveAsync([task], 20, 21);

        Change("DELETE FROM payloads");

        (await AuditVerifier.VerifyAsync(_audit)).Problems.ShouldBe(["Task order-50 has lost its input or result."]);
    }

    [Fact]
    public async Task Tasks_that_were_deleted_as_planned_are_not_missing()
    {
        await new ConversationStore(_database).DeleteTasksAsync(["order-4", "order-30"], default);
        (await AuditVerifier.VerifyAsync(_audit)).Problems.ShouldBeEmpty();

        await _tasks.DeleteAsync(Now.AddMinutes(10 - 60));
        (await _tasks.FindAsync("order-5")).ShouldBeNull();
        (await _tasks.FindAsync("order-25")).ShouldNotBeNull();
        (await AuditVerifier.VerifyAsync(_audit)).Problems.ShouldBeEmpty();
    }

    [Fact]
    public async Task Rows_that_other_nodes_add_between_ended_tasks_stay_in_the_chain()
    {
        await _audit.AppendAsync([AuditRow.Of(new AuditEntry("agents.pause", "greeter"), Now)]);
        (await _tasks.SaveAsync([Ended(50)], 20, 21)).ShouldBe(21);

        var report = await AuditVerifier.VerifyAsync(_audit);
        (report.Rows, report.Tasks, report.Problems.Count).ShouldBe((22, 41, 0));
    }

    [Fact]
    [NotUnder(Profile.Postgres, "It opens an SQLite file.")]
    public async Task The_file_of_an_earlier_version_is_verified_without_its_missing_columns()
    {
        Change("DROP INDEX tasks_held", "ALTER TABLE tasks DROP COLUMN is_held");

        (await AuditVerifier.VerifyAsync(AuditStore.OfFile(_database.Path))).Tasks.ShouldBe(40);
    }

    [Fact]
    public async Task The_last_end_of_a_task_counts()
    {
        var again = Ended(4);
        again.State = TaskState.Failed;
        await _tasks.SaveAsync([again], 20, 21);

        (await AuditVerifier.VerifyAsync(_audit)).Problems.ShouldBeEmpty();
    }

    private void Change(params string[] statements)
    {
        using var db = _database.Open();
        foreach (var statement in statements) db.Execute(statement);
    }

    private static TaskInfo Ended(long number) => new()
    {
        Request = new TaskRequest { Id = $"order-{number}", Capability = "greet" },
        Number = number,
        State = TaskState.Completed,
        EndedAt = Now.AddMinutes(number - 60).ToUnixTimeMilliseconds(),
    };
}
