using System.Data.Common;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>What a PostgreSQL server says about itself.</summary>
/// <param name="IsReadOnly">True for a standby, and for a primary that was switched to read-only, as hosting companies do when its disk is full.</param>
internal sealed record PostgresState(DateTime StartedAt, bool IsStandby, bool IsReadOnly)
{
    private const string Query = "SELECT pg_postmaster_start_time(), pg_is_in_recovery(), current_setting('transaction_read_only')::bool";

    public static PostgresState Read(NpgsqlConnection connection)
    {
        using var command = new NpgsqlCommand(Query, connection);
        using var row = command.ExecuteReader();
        row.Read();
        return Of(row);
    }

    public static async Task<PostgresState> ReadAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(Query, connection);
        await using var row = await command.ExecuteReaderAsync(cancellationToken);
        await row.ReadAsync(cancellationToken);
        return Of(row);
    }

    private static PostgresState Of(DbDataReader row) => new(row.GetDateTime(0), row.GetBoolean(1), row.GetBoolean(2));
}
