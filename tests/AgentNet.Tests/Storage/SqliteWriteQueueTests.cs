using AgentNet.Storage;
using AgentNet.Storage.Sqlite;
using Microsoft.Data.Sqlite;

namespace AgentNet.Tests.Storage;

public sealed class SqliteWriteQueueTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly SqliteConnection _other;
    private readonly SqliteWriter _writer;
    private readonly SqliteWriteQueue _queue;

    public SqliteWriteQueueTests()
    {
        _other = new SqliteConnection($"Data Source={_folder.Path}/test.db;Pooling=false");
        _other.Open();
        Read("PRAGMA journal_mode = WAL");
        Read("CREATE TABLE items(id INTEGER PRIMARY KEY)");
        _writer = new SqliteWriter(_other.ConnectionString);
        _queue = new SqliteWriteQueue(_writer);
    }

    public void Dispose()
    {
        _writer.Dispose();
        _other.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Writes_that_wait_share_a_transaction()
    {
        var writes = await WhileBusyAsync(() => Enumerable.Range(1, 100).Select(id => WriteAsync(Insert(id))).ToList());

        (await Task.WhenAll(writes)).ShouldAllBe(changed => changed == 1);
        Read("SELECT count(*) FROM items").ShouldBe(100L);

        // Each transaction adds the table's only page to the log.
        ((long)Read("PRAGMA wal_checkpoint", column: 1)!).ShouldBeLessThan(50);
    }

    [Fact]
    public async Task Each_write_succeeds_or_fails_on_its_own()
    {
        var (first, unmet, wrong, cancelled, last) = await WhileBusyAsync(() => (
            WriteAsync(Insert(1)),
            WriteAsync(Insert(2), Statement.MustChange($"DELETE FROM items WHERE id = 99")),
            WriteAsync(Insert(3), Insert(1)),
            _queue.WriteAsync([Insert(4)], new CancellationToken(canceled: true)),
            WriteAsync(Insert(5), Insert(6))));

        (await first, await unmet, await last).ShouldBe((1, 0, 2));
        await Should.ThrowAsync<SqliteException>(wrong);
        await Should.ThrowAsync<OperationCanceledException>(cancelled);
        Read("SELECT group_concat(id) FROM items").ShouldBe("1,5,6");
    }

    private static Statement Insert(long id) => $"INSERT INTO items VALUES ({id})";

    private Task<int> WriteAsync(params Statement[] statements) => _queue.WriteAsync(statements, default);

    /// <summary>Begins writes while the writer has something else to do.</summary>
    private async Task<T> WhileBusyAsync<T>(Func<T> begin) => await _writer.TransactAsync(_ => begin(), default);

    private object? Read(string sql, int column = 0)
    {
        using var command = new SqliteCommand(sql, _other);
        using var rows = command.ExecuteReader();
        return rows.Read() ? rows[column] : null;
    }
}
