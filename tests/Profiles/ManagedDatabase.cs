using AgentNet;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using Npgsql;

namespace AgentNet.Tests.Profiles;

/// <summary>A database as an administrator runs it: all tables are published, as for Debezium, and nodes may not change the schema.</summary>
internal static class ManagedDatabase
{
    public const string Role = "agentnet_node";

    private const string Password = "only-for-tests";

    /// <summary>Returns the connection string for nodes.</summary>
    /// <param name="owner">The options of the administrator.</param>
    public static string Prepare(AgentNetOptions owner)
    {
        var nodes = CreateRole(owner);
        using var database = new Database(owner);
        PostgresMigration.Plan(database, [Role]).Run(database, report: _ => { }, CancellationToken.None);
        return nodes;
    }

    /// <summary>Does the same, but creates no tables.</summary>
    public static string CreateRole(AgentNetOptions owner)
    {
        using var session = new NpgsqlConnection($"{owner.Database};Pooling=false");
        session.Open();
        using var command = new NpgsqlCommand(
            $"""
            DO $$ BEGIN
                PERFORM pg_advisory_xact_lock(1);
                IF to_regrole('{Role}') IS NULL THEN
                    CREATE ROLE {Role} LOGIN PASSWORD '{Password}';
                    CREATE PUBLICATION changes FOR ALL TABLES;
                END IF;
            END $$;
            SELECT current_database()::text
            """,
            session);
        return $"{owner.Database};Database={command.ExecuteScalar()};Username={Role};Password={Password}";
    }
}
