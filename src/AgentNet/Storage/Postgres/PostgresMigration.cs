using System.Text;
using AgentNet.Common.Compatibility;
using LinqToDB.Data;
using Npgsql;

namespace AgentNet.Storage.Postgres;

/// <summary>What the owner of a database must run, so that nodes need no right to change its schema. It has no effect on running nodes.</summary>
/// <param name="Changes">The tables, columns and indexes that are missing, each as a statement.</param>
/// <param name="Transaction">The statements that run together.</param>
/// <param name="Afterwards">The statements that build indexes of large tables. They cannot run in a transaction.</param>
/// <param name="Roles">The roles that get the rights of a node.</param>
internal sealed record PostgresMigration(List<string> Changes, List<string> Transaction, List<string> Afterwards, List<string> Roles)
{
    // Does the same as PostgresSchema.AssignLockSpace when it runs, since the database may get another store after the plan was made.
    private static readonly string AssignLockSpace =
        $"""
        INSERT INTO settings(name, value) SELECT '{PostgresSchema.LockSetting}', oid::text FROM pg_namespace AS own
        WHERE nspname = current_schema() AND NOT EXISTS (SELECT FROM settings) AND EXISTS (
            SELECT FROM pg_class WHERE relnamespace <> own.oid AND relname IN ('{string.Join("', '", PostgresCatalog.FirstTables)}')
            GROUP BY relnamespace HAVING count(*) = {PostgresCatalog.FirstTables.Count})
        """;

    /// <summary>Reads what is missing, and changes nothing.</summary>
    /// <param name="roles">They get the rights of a node, like those that have them already.</param>
    /// <exception cref="AgentNetException">A role does not exist, or another program uses a name of the store.</exception>
    public static PostgresMigration Plan(Database database, IEnumerable<string> roles)
    {
        using var db = database.Open();
        var (catalog, name) = (PostgresCatalog.Read(db), database.Schema.Name);
        (catalog with { MayCreateSchemas = true }).Check(name);
        var (schema, hasStore) = (new SqlName(name), catalog.HasStore(name));

        var missing = Tables.FindMissing(catalog, name);
        var later = !hasStore ? [] : IndexBuilder.FindMissing(db).FindAll(index => catalog.Has(name, index) || IndexBuilder.Takes(db, index));
        List<string> changes = [.. missing.Except(later).Select(change => change.ToPostgres().Sql)];
        if (!Tables.HasJournal(catalog, name)) changes.AddRange(PostgresJournal.Script.Split(';', StringSplitOptions.TrimEntries));

        // The changes hide which release has used the store last.
        var release = hasStore ? DefaultsStore.ReadRelease(database) : EarlierRelease.None;
        List<string> granted = [.. roles.Select(role => RequireRole(db, role)).Union(hasStore ? FindRoles(db) : [])];
        List<string> transaction =
        [
            "SELECT pg_advisory_xact_lock(1)",
            SchemaLocks.Limit.Sql,
            .. catalog.Schemas.Contains(name) ? [] : (string[])[$"CREATE SCHEMA IF NOT EXISTS {schema}"],

            // A node with the rights, or an earlier run, may have added a column since the plan was made.
            .. changes.Select(change => change.Replace(" ADD COLUMN ", " ADD COLUMN IF NOT EXISTS ")),
            .. hasStore ? [] : (string[])[AssignLockSpace],
            $"INSERT INTO settings(name, value) VALUES ('{DefaultsStore.ReleaseSetting}', '{release.Name}') ON CONFLICT DO NOTHING",
            .. granted.SelectMany(role => Grant(schema, new SqlName(role))),
        ];
        return new PostgresMigration(
            [.. changes, .. later.Select(IndexBuilder.CreateSql)], transaction, [.. later.SelectMany(IndexBuilder.RebuildSql)], granted);
    }

    /// <summary>Returns the schema that the owner of the database would migrate. A user with fewer rights chooses another one for a new store.</summary>
    public static string FindOwnersSchema(Database database) =>
        database.Schema.HasStore || database.Read(PostgresCatalog.Read).HasSearchPath ? database.Schema.Name : PostgresSchema.DefaultName;

    /// <summary>Whether the user of this connection may create the store's tables, and change those that exist.</summary>
    public static bool IsAllowed(Database database) => database.Read(db => db.ReadValue<bool>(
        $"""
        SELECT coalesce(
                (SELECT has_schema_privilege(oid, 'CREATE') FROM pg_namespace WHERE nspname::text = {database.Schema.Name}),
                has_database_privilege(current_database(), 'CREATE'))
            AND NOT EXISTS (SELECT FROM pg_class WHERE oid = to_regclass('settings') AND NOT pg_has_role(relowner, 'USAGE'))
        """));

    /// <summary>Returns what to do for a user who may not change the schema.</summary>
    public static string Advise(Database database)
    {
        var user = database.Read(db => db.ReadValue<string>($"SELECT current_user::text"));
        return $"The user '{user}' may not create or change the tables. With the owner's connection string in AgentNet:Database, run: "
            + $"agentnet migrate --grant {user}";
    }

    /// <summary>Returns the statements as a script for psql.</summary>
    public string ToScript(string schema)
    {
        var script = new StringBuilder();
        foreach (var statement in (string[])[$"SET search_path = {new SqlName(schema)}", "BEGIN", .. Transaction, "COMMIT", .. Afterwards])
            script.Append(statement.ReplaceLineEndings("\n")).Append(";\n");
        return script.ToString();
    }

    /// <param name="report">Gets a sentence about each session that it waits for.</param>
    public void Run(Database database, Action<string> report, CancellationToken cancellationToken)
    {
        using var session = database.CreateUnpooledConnection();
        session.Open();
        Execute("SET statement_timeout = 0; SET lock_timeout = 0");
        SchemaLocks.Run(database, RunTransaction, report, cancellationToken);
        Afterwards.ForEach(Execute);

        void RunTransaction()
        {
            using var transaction = session.BeginTransaction();
            Transaction.ForEach(Execute);
            transaction.Commit();
        }

        void Execute(string sql)
        {
            using var command = new NpgsqlCommand(sql, session) { CommandTimeout = 0 };
            command.ExecuteNonQueryAsync(cancellationToken).GetAwaiter().GetResult();
        }
    }

    // The schema may also have tables of the application.
    private static string[] Grant(SqlName schema, SqlName role) =>
    [
        $"GRANT USAGE ON SCHEMA {schema} TO {role}",
        $"GRANT SELECT, INSERT, UPDATE, DELETE ON {string.Join(", ", Tables.Names)} TO {role}",
        $"GRANT USAGE, SELECT ON SEQUENCE journal_ordering_seq TO {role}",
    ];

    private static string RequireRole(DataConnection db, string role) => db.ReadValue<string?>($"SELECT rolname::text FROM pg_roles WHERE rolname::text = {role}")
        ?? throw new AgentNetException("invalid-request", $"PostgreSQL has no role '{role}'. Create it first: CREATE ROLE {new SqlName(role)} LOGIN PASSWORD '...'");

    /// <summary>Returns the roles that may write to the store, apart from its owner.</summary>
    private static List<string> FindRoles(DataConnection db) => db.ReadList(
        row => row.GetString(0),
        $"""
        SELECT rolname::text FROM pg_class, aclexplode(relacl) JOIN pg_roles ON pg_roles.oid = grantee
        WHERE pg_class.oid = to_regclass('settings') AND privilege_type = 'INSERT' AND grantee <> relowner ORDER BY 1
        """);
}
