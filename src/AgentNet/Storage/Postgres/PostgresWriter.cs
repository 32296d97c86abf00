using Npgsql;

namespace AgentNet.Storage;

/// <summary>Writes to PostgreSQL. It uses the driver itself, since linq2db would need longer to set up each write than the database needs for it.</summary>
internal sealed class PostgresWriter(NpgsqlDataSource source, ConnectionRetry retry, WriteLease lease)
{
    /// <inheritdoc cref="Database.WriteAsync"/>
    public async Task<int> WriteAsync(IReadOnlyList<Statement> statements, CancellationToken cancellationToken)
    {
        await using var connection = source.CreateConnection();
        await retry.ExecuteAsync(connection.OpenAsync, cancellationToken);
        await using var transaction = statements.Count > 1 ? await connection.BeginTransactionAsync(cancellationToken) : null;
        var changed = 0;
        for (var next = 0; next < statements.Count;)
        {
            // All statements up to the next condition share a round trip.
            await using var batch = new NpgsqlBatch(connection);
            do batch.BatchCommands.Add(ToCommand(statements[next++]));
            while (next < statements.Count && !statements[next - 1].IsCondition);

            // Statements that lock or configure something return -1.
            changed += Math.Max(0, await batch.ExecuteNonQueryAsync(cancellationToken));
            if (statements[next - 1].IsCondition && batch.BatchCommands[^1].RecordsAffected <= 0) return 0;
        }

        if (transaction is not null) await transaction.CommitAsync(cancellationToken);
        lease.ThrowIfEnded();
        return changed;
    }

    /// <summary>Sends rows as one array for each column. As SQL text, they would take the database longer to parse than to insert.</summary>
    private static NpgsqlBatchCommand ToCommand(Statement statement)
    {
        if (statement.Rows is not [var first, ..])
        {
            var plain = new NpgsqlBatchCommand(statement.Sql);
            foreach (var (name, value) in statement.Parameters) plain.Parameters.AddWithValue(name, value);
            return plain;
        }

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
