using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace AgentNet.Storage.Sqlite;

/// <summary>
/// Writes to the SQLite file, one transaction after the other. The connection stays open, and statements that insert rows are parsed only once:
/// for small writes, both would take longer than the write itself.
/// </summary>
internal sealed class SqliteWriter(string connectionString, string prepare = Database.PrepareConnection) : IDisposable
{
    // SQLite has one writer at a time. The others would block a thread each, and it might take one of them 10 s to get its turn, even if that is the journal.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<string, sqlite3_stmt> _inserts = [];
    private SqliteConnection? _connection;

    /// <summary>Runs statements in their order, in one transaction. SQLite blocks the thread meanwhile.</summary>
    /// <inheritdoc cref="Database.WriteAsync"/>
    public Task<int> WriteAsync(IReadOnlyList<Statement> statements, CancellationToken cancellationToken) =>
        UseAsync(connection => Write(connection, statements), cancellationToken);

    /// <summary>Runs a method in a transaction, in which it calls <see cref="Run"/>.</summary>
    public Task<T> TransactAsync<T>(Func<SqliteTransaction, T> write, CancellationToken cancellationToken) => UseAsync(
        connection =>
        {
            using var transaction = connection.BeginTransaction();
            var result = write(transaction);
            transaction.Commit();
            return result;
        },
        cancellationToken);

    /// <summary>Does the same as <see cref="TransactAsync"/>, but rolls back if the method returns false.</summary>
    public Task<bool> TryCommitAsync(Func<SqliteTransaction, bool> write) => UseAsync(
        connection =>
        {
            using var transaction = connection.BeginTransaction();
            if (!write(transaction)) return false;

            transaction.Commit();
            return true;
        },
        CancellationToken.None);

    /// <summary>Runs statements in their order.</summary>
    /// <returns>The number of changed rows, or null if a condition was not met. Then the caller must roll back.</returns>
    public int? Run(SqliteConnection connection, SqliteTransaction? transaction, IReadOnlyList<Statement> statements)
    {
        var changed = 0;
        foreach (var statement in statements)
        {
            // Statements that configure something return -1.
            var rows = Math.Max(0, statement.Rows.Count > 0 ? Insert(connection.Handle!, statement) : Execute(connection, transaction, statement));
            if (rows == 0 && statement.IsCondition) return null;
            changed += rows;
        }

        return changed;
    }

    public void Dispose() => Close();

    /// <summary>Closes the connection, and runs a method while no write opens it again.</summary>
    public Task<T> CloseAsync<T>(Func<T> meanwhile) => UseAsync(
        _ =>
        {
            Close();
            return meanwhile();
        },
        CancellationToken.None);

    /// <summary>Runs a method with the connection, between two writes.</summary>
    public async Task<T> UseAsync<T>(Func<SqliteConnection, T> write, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return write(_connection ??= Open());
        }
        catch (Exception failure)
        {
            // The next write begins with a new connection, whatever state this one is in.
            Close();
            if (failure is not SqliteException { SqliteErrorCode: raw.SQLITE_FULL, SqliteExtendedErrorCode: var detail }) throw;

            var file = new SqliteConnectionStringBuilder(connectionString).DataSource;
            throw new SqliteException($"The disk with {file} is full. Make room there, and the node continues by itself.", raw.SQLITE_FULL, detail);
        }
        finally
        {
            _turn.Release();
        }
    }

    private int Write(SqliteConnection connection, IReadOnlyList<Statement> statements)
    {
        using var transaction = statements is [] or [{ Rows.Count: < 2 }] ? null : connection.BeginTransaction();
        if (Run(connection, transaction, statements) is not { } changed) return 0;

        transaction?.Commit();
        return changed;
    }

    private static int Execute(SqliteConnection connection, SqliteTransaction? transaction, Statement statement)
    {
        using var command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (statement.Sql, transaction);
        foreach (var (name, value) in statement.Parameters) command.Parameters.AddWithValue(name, value);
        return command.ExecuteNonQuery();
    }

    /// <summary>Inserts each row with the same prepared statement. The provider's own commands would need twice the time, since they look for each parameter by its name.</summary>
    private int Insert(sqlite3 connection, Statement statement)
    {
        if (!_inserts.TryGetValue(statement.SqlOfRow, out var insert))
        {
            SqliteException.ThrowExceptionForRC(raw.sqlite3_prepare_v2(connection, statement.SqlOfRow, out insert), connection);
            _inserts.Add(statement.SqlOfRow, insert);
        }

        object[]? last = null;
        foreach (var row in statement.Rows)
        {
            // Parameters keep their values, and most columns are equal in all rows.
            for (var index = 0; index < row.Length; index++)
                if (!row[index].Equals(last?[index])) Bind(insert, index + 1, row[index]);
            last = row;
            var result = raw.sqlite3_step(insert);
            raw.sqlite3_reset(insert);
            if (result != raw.SQLITE_DONE) SqliteException.ThrowExceptionForRC(result, connection);
        }

        return statement.Rows.Count;
    }

    private static void Bind(sqlite3_stmt insert, int index, object value) => _ = value switch
    {
        long number => raw.sqlite3_bind_int64(insert, index, number),
        int number => raw.sqlite3_bind_int(insert, index, number),
        bool flag => raw.sqlite3_bind_int(insert, index, flag ? 1 : 0),
        string text => raw.sqlite3_bind_text(insert, index, text),
        byte[] bytes => raw.sqlite3_bind_blob(insert, index, bytes),
        _ => throw new ArgumentException($"{value.GetType().Name} is not a type of the store."),
    };

    private SqliteConnection Open()
    {
        var connection = new SqliteConnection(connectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = prepare;
        command.ExecuteNonQuery();
        return connection;
    }

    private void Close()
    {
        foreach (var insert in _inserts.Values) insert.Dispose();
        _inserts.Clear();
        _connection?.Dispose();
        _connection = null;
    }
}
