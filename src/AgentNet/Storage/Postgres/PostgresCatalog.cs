using LinqToDB.Data;

namespace AgentNet.Storage.Postgres;

/// <summary>
/// What a PostgreSQL database contains under the names that a store needs. It decides where the store is, and which tables belong to other programs.
/// </summary>
/// <param name="CurrentSchema">The schema in which the connection creates tables; null if its search path names none that exists.</param>
/// <param name="HasSearchPath">Whether the connection string sets the search path.</param>
/// <param name="Columns">The columns of tables, views and indexes.</param>
internal sealed record PostgresCatalog(
    string? CurrentSchema, bool HasSearchPath, bool MayCreateSchemas, IReadOnlyList<string> Schemas, ILookup<(string Schema, string Table), string> Columns)
{
    /// <summary>The tables that every release creates, in one transaction.</summary>
    public static IReadOnlyList<string> FirstTables { get; } = ["settings", "descriptors", "payloads", "state"];

    /// <summary>The tables whose rows are identified by all their columns in logical replication.</summary>
    public IReadOnlyCollection<(string Schema, string Table)> FullIdentities { get; init; } = [];

    public static PostgresCatalog Read(DataConnection db)
    {
        // Unlike information_schema, these also list the tables that the user has no right to read.
        var columns = db.ReadList(
            row => (Key: (row.GetString(0), row.GetString(1)), Name: row.GetString(2), IsFull: row.GetBoolean(3)),
            $"""
            SELECT nspname::text, relname::text, attname::text, relreplident = 'f'
            FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace JOIN pg_attribute ON attrelid = pg_class.oid
            WHERE relname::text IN ({NeededNames})
            """);
        var (current, hasSearchPath, mayCreate, schemas) = db.ReadList(
            row => (row.IsDBNull(0) ? null : row.GetString(0), row.GetBoolean(1), row.GetBoolean(2), (string[])row.GetValue(3)),
            $"""
            SELECT current_schema()::text, source IN ('client', 'session'), has_database_privilege(current_database(), 'CREATE'),
                ARRAY(SELECT nspname::text FROM pg_namespace)
            FROM pg_settings WHERE name = 'search_path'
            """).Single();
        return new PostgresCatalog(current, hasSearchPath, mayCreate, schemas, columns.ToLookup(column => column.Key, column => column.Name))
        {
            FullIdentities = columns.Where(column => column.IsFull).Select(column => column.Key).ToHashSet(),
        };
    }

    private static IEnumerable<string> NeededNames => Tables.Names.Concat(Tables.IndexNames);

    public bool HasStore(string schema) => FirstTables.All(table => HasOurColumns(schema, table));

    /// <summary>Whether a schema has a table or an index with this name.</summary>
    public bool Has(string schema, string name) => Columns.Contains((schema, name));

    /// <summary>Whether a schema has what a change would add.</summary>
    public bool Has(string schema, SchemaChange change) => change.SetsIdentity ? FullIdentities.Contains((schema, change.Relation))
        : change.Column is null ? Has(schema, change.Relation)
        : Columns[(schema, change.Relation)].Contains(change.Column);

    /// <summary>Returns the names that a store needs, and that another program uses in this schema.</summary>
    public List<string> FindForeignNames(string schema) =>
        [.. (HasStore(schema) ? Tables.Names.Where(table => !HasOurColumns(schema, table)) : NeededNames).Where(name => Has(schema, name))];

    /// <summary>Returns the schema that has the store, or gets a new one.</summary>
    /// <param name="wanted">The value of AgentNet:DatabaseSchema.</param>
    /// <param name="isFirstStore">Whether the store in a schema was the only one of the database when it was created.</param>
    public string Choose(string? wanted, Func<string, bool> isFirstStore)
    {
        const string Default = PostgresSchema.DefaultName;
        if (wanted is not null) return wanted;
        if (HasSearchPath)
        {
            return CurrentSchema ?? throw new AgentNetException(
                "store-unavailable", "The Search Path of AgentNet:Database names no schema that this user can use. Create it, or set AgentNet:DatabaseSchema.");
        }

        // If both schemas have a store, the older one counts: the other belongs to a second network, or an earlier build has created it by mistake.
        if (CurrentSchema is not null && HasStore(CurrentSchema)) return HasStore(Default) && isFirstStore(Default) ? Default : CurrentSchema;
        return MayCreateSchemas || Schemas.Contains(Default) ? Default : CurrentSchema ?? Default;
    }

    /// <summary>Throws if a store cannot use this schema.</summary>
    public void Check(string schema)
    {
        if (!Schemas.Contains(schema) && !MayCreateSchemas)
        {
            throw new AgentNetException(
                "store-unavailable",
                $"The user of AgentNet:Database may not create the schema '{schema}'. An administrator can: CREATE SCHEMA {schema} AUTHORIZATION NAME, "
                + "or create all tables with `agentnet migrate --grant NAME`.");
        }

        var foreign = FindForeignNames(schema);
        if (foreign.Count == 0) return;

        var advice = HasStore(schema)
            ? "Move the store's own tables to another schema with ALTER TABLE ... SET SCHEMA, and set AgentNet:DatabaseSchema to it."
            : "Set AgentNet:DatabaseSchema to a schema for this cluster alone.";
        throw new AgentNetException(
            "store-unavailable", $"The store needs names that another program uses in the schema '{schema}': {string.Join(", ", foreign)}. Nothing was changed. {advice}");
    }

    private bool HasOurColumns(string schema, string table) => !Tables.FirstColumns[table].Except(Columns[(schema, table)]).Any();
}
