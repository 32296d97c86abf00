using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// A session needs a round trip to prepare a statement, and uses that to prepare all that this node has used so far. Otherwise each new connection
/// would delay a request for each of them.
/// </summary>
internal sealed class StatementPreparer
{
    private readonly ConcurrentDictionary<string, string?[]> _parameterTypes = [];
    private readonly ConditionalWeakTable<object, HashSet<string>> _preparedBySession = [];

    public async Task PrepareAsync(NpgsqlBatch batch)
    {
        // A pooled connection is a new object for each use, but its parameters belong to the session.
        var prepared = _preparedBySession.GetOrCreateValue(batch.Connection!.PostgresParameters);
        var isNew = false;
        foreach (var command in batch.BatchCommands)
        {
            if (!prepared.Add(command.CommandText)) continue;

            isNew = true;
            _parameterTypes.TryAdd(command.CommandText, [.. command.Parameters.Cast<NpgsqlParameter>().Select(parameter => parameter.DataTypeName)]);
        }

        if (isNew) await PrepareKnownAsync(batch.Connection, prepared);
        await batch.PrepareAsync();
    }

    private async Task PrepareKnownAsync(NpgsqlConnection connection, HashSet<string> prepared)
    {
        await using var batch = new NpgsqlBatch(connection);
        foreach (var (sql, types) in _parameterTypes)
        {
            var command = new NpgsqlBatchCommand(sql);
            foreach (var type in types) command.Parameters.Add(new NpgsqlParameter { DataTypeName = type });
            batch.BatchCommands.Add(command);
            prepared.Add(sql);
        }

        try
        {
            if (batch.BatchCommands.Count > 0) await batch.PrepareAsync();
        }
        catch (PostgresException unfit) when (unfit.SqlState.StartsWith("42", StringComparison.Ordinal))
        {
            // A statement no longer fits the tables or the rights. Only its own caller should fail.
            _parameterTypes.Clear();
        }
    }
}
