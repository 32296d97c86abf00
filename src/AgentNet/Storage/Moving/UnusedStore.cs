using System.Data.Common;

namespace AgentNet.Storage.Moving;

/// <summary>Notices that AgentNet:Database was set for a program whose store is still in its data folder.</summary>
internal static class UnusedStore
{
    /// <summary>Returns what to do if the data folder has another store than PostgreSQL; null if it has none or the same.</summary>
    /// <param name="storeId">The id of the store in PostgreSQL, or null if there is none yet.</param>
    public static string? Explain(Database database, string? storeId)
    {
        if (!database.IsPostgres) return null;

        try
        {
            using var file = new SqliteTables(database.Path, isReadOnly: true);
            if (file.FindSetting("id") is not { } id || id == storeId) return null;

            var advice = file.Mark switch
            {
                { State: MoveState.Left } left => $"It has moved to {left.OtherPlace}: check AgentNet:Database and AgentNet:DatabaseSchema.",
                _ when file.IsReplica => "To take them along, stop all nodes, and run `agentnet move --to DATABASE` with the earlier settings.",
                _ => $"To take them along, stop all nodes, and run with these settings: agentnet move --from \"{Path.GetDirectoryName(database.Path)}\".",
            };
            return $"The tasks and threads of the store in {file.Place} are not in the database that AgentNet:Database names. {advice} "
                + "If you do not need that store, remove its file agentnet.db.";
        }
        catch (DbException)
        {
            // The node does not need the file.
            return null;
        }
    }
}
