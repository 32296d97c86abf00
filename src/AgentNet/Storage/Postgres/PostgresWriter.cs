using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>Writes to PostgreSQL. It uses the driver itself, since linq2db would need longer to set up each write than the database needs for it.</summary>
internal sealed class PostgresWriter(PostgresConnector connector, ConnectionRetry retry, WriteLease lease)
{
    /// <summary>
    /// A write without effect. If a commit stops waiting for the synchronous standby, its rows are visible although only the primary has them. The standby
    /// gets commits in their order, so the confirmation of this one covers all rows that its session has seen.
    /// </summary>
    public const string Confirmation = "UPDATE settings SET value = value WHERE name = 'id'";

    private long _writes;

    /// <summary>The number of writes that have changed rows.</summary>
    public long Writes => Interlocked.Read(ref _writes);

    /// <inheritdoc cref="Database.WriteAsync"/>
    public async Task<int> WriteAsync(IReadOnlyList<Statement> statements, CancellationToken cancellationToken)
    {
        // A cancelled write that has begun goes on. Npgsql would block the thread that cancels until the server answers, and so stop Akka's journal.
        var serverChanged = connector.ServerChanged;
        var write = WriteOrConfirmAsync(statements, serverChanged, cancellationToken).WaitAsync(cancellationToken);
        var changed = await PostgresConnector.UnlessChangedAsync(write, serverChanged);
        lease.ThrowIfEnded();
        if (changed > 0) Interlocked.Increment(ref _writes);
        return changed;
    }

    /// <summary>A write that changes nothing tells its caller that an earlier one is stored, so that must be confirmed.</summary>
    private async Task<int> WriteOrConfirmAsync(IReadOnlyList<Statement> statements, CancellationToken serverChanged, CancellationToken cancellationToken)
    {
        await using var connection = connector.Host.Pooled.CreateConnection();
        await retry.ExecuteAsync(connection.OpenAsync, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();

        // The caller may rely on rows that the new server lacks.
        if (serverChanged.IsCancellationRequested) throw PostgresConnector.NewServerChangedException();

        try
        {
            var changed = await CommitAsync(connection, statements);
            if (changed == 0 && statements.Count > 0) await ConfirmAsync(connection);
            return changed;
        }
        catch (PostgresException duplicate) when (duplicate.IsDuplicate())
        {
            await ConfirmAsync(connection);
            throw;
        }
    }

    private static async Task ConfirmAsync(NpgsqlConnection connection)
    {
        await using var command = new NpgsqlCommand(Confirmation, connection);
        await command.ExecuteNonQueryAsync();
    }

    private async Task<int> CommitAsync(NpgsqlConnection connection, IReadOnlyList<Statement> statements)
    {
        // A batch is a transaction by itself. Other statements, such as LOCK TABLE, may need one that was begun.
        var isPrepared = statements.All(statement => statement is { IsPrepared: true, IsCondition: false });
        await using var transaction = statements.Count > 1 && !isPrepared ? await connection.BeginTransactionAsync() : null;
        var changed = 0;
        for (var next = 0; next < statements.Count;)
        {
            // All statements up to the next condition share a round trip.
            await using var batch = new NpgsqlBatch(connection);
            do batch.BatchCommands.Add(ToCommand(statements[next++]));
            while (next < statements.Count && !statements[next - 1].IsCondition);
            if (isPrepared) await connector.Preparer.PrepareAsync(batch);

            // Statements that lock or configure something return -1.
            changed += Math.Max(0, await batch.ExecuteNonQueryAsync());
            if (statements[next - 1].IsCondition && batch.BatchCommands[^1].RecordsAffected <= 0) return 0;
        }

        if (transaction is not null) await transaction.CommitAsync();
        return changed;
    }

    /// <summary>Sends rows as one array for each column. As SQL text, they would take the database longer to parse than to insert.</summary>
    private static NpgsqlBatchCommand ToCommand(Statement statement)
    {
        if (statement.Rows is not [var first, ..]) return statement.ToCommand();

        var (isSingle, places) = (statement.Rows.Count == 1, string.Join(", ", first.Select((_, column) => $"${column + 1}")));
        var insert = new NpgsqlBatchCommand(isSingle ? $"{statement.Sql}({places})" : $"{statement.Sql[..^"VALUES ".Length]}SELECT * FROM unnest({places})");
        for (var column = 0; column < first.Length; column++) insert.Parameters.Add(new NpgsqlParameter { Value = isSingle ? first[column] : ToArray(statement.Rows, column) });
        return insert;
    }

    private static Array ToArray(IReadOnlyList<object[]> rows, int column)
    {
        return rows[0][column] switch
        {
            long => Of<long>(),
            int => Of<int>(),
            bool => Of<bool>(),
            string => Of<string>(),
            byte[] => Of<byte[]>(),
            var value => throw new ArgumentException($"{value.GetType().Name} is not a type of the store."),
        };

        T[] Of<T>() => [.. rows.Select(row => (T)row[column])];
    }
}
