using System.Data.Common;
using AgentNet.Gateway;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Storage.Moving;

namespace AgentNet.Cli.Commands.Doctor;

/// <summary>Whether the database answers, and keeps what it has confirmed.</summary>
internal static class DatabaseChecks
{
    public static IEnumerable<Finding> Run(AgentNetOptions options)
    {
        var database = new Database(options);
        if (!database.IsPostgres && !File.Exists(database.Path)) return [Finding.Ok("database", "made by the first node that starts")];
        try
        {
            var inspector = new DatabaseInspector(database);
            return
            [
                .. database.IsPostgres ? CheckPostgres(inspector) : [CheckFile(inspector, database)],
                .. inspector.FindPendingChanges() is var (pending, advice) ? [CheckSchema(pending, advice)] : (Finding[])[],
                .. CheckMove(database, hasNode: NodeFile.FindRunning(options.DataFolder).Count > 0),
                .. CheckPayloads(database, options),
            ];
        }
        catch (DbException failure)
        {
            var advice = database.IsPostgres
                ? "Start it, or correct AgentNet:Database. If your program supplies the password in code, give it to this command in PGPASSWORD."
                : "Make the store anew from a backup: agentnet restore FILE.";
            return [Finding.Wrong("database", failure.Message, advice)];
        }
        catch (AgentNetException refused)
        {
            return [Finding.Wrong("database", refused.Message, "A node with these settings would not start.")];
        }
    }

    /// <param name="settings">As they hold for a node's connection, with where each comes from.</param>
    /// <param name="standbys">How many servers copy this one, as far as they are connected.</param>
    internal static IEnumerable<Finding> Judge(IReadOnlyDictionary<string, (string Value, string Source)> settings, long standbys)
    {
        var hasSynchronous = settings["synchronous_standby_names"].Value != "";
        if (Is("fsync", "off"))
            yield return Finding.Wrong("durability", Name("fsync"), "Set fsync = on in postgresql.conf. Without it a power failure loses or damages data.");
        if (Is("synchronous_commit", "off"))
            yield return Finding.Wrong("durability", Name("synchronous_commit"), "Set it to on there. Without it a crash of PostgreSQL loses tasks that were accepted a moment before.");
        if (Is("synchronous_commit", "local") && hasSynchronous)
            yield return Finding.Warning("durability", Name("synchronous_commit"), "Set it to on there, so that PostgreSQL waits for its synchronous standby.");
        if (Is("full_page_writes", "off"))
            yield return Finding.Warning("durability", Name("full_page_writes"), "Set full_page_writes = on in postgresql.conf, unless the file system never writes half a page, like ZFS.");
        if (standbys > 0 && !hasSynchronous)
            yield return Finding.Warning("durability", $"PostgreSQL has no synchronous standby, and {standbys} asynchronous: a failover loses the newest tasks", "Name them in synchronous_standby_names. docs/deploy/database.md says more.");

        bool Is(string name, string value) => settings[name].Value == value;
        string Name(string name) => $"PostgreSQL has {name} = {settings[name].Value}, set by: {settings[name].Source}";
    }

    private static IEnumerable<Finding> CheckPostgres(DatabaseInspector database)
    {
        if (database.IsStandby())
        {
            const string Advice = "Name the primary in AgentNet:Database, or all servers: Host=db1,db2,db3. "
                + "In a region that stands by, check with `agentnet standby` instead.";
            return [Finding.Wrong("database", "PostgreSQL is a standby, which nodes cannot write to", Advice)];
        }

        var schema = database.CheckSchema();
        var state = database.FindWriteProblem() is { } problem
            ? Finding.Wrong(
                "database",
                $"PostgreSQL confirms no writes: {problem}",
                "Start the standbys in synchronous_standby_names, make room on its disk, or turn off default_transaction_read_only.")
            : Finding.Ok("database", $"PostgreSQL answers, schema {schema}");
        return [state, .. Judge(database.GetSettings(), database.CountStandbys())];
    }

    private static Finding CheckSchema(string pending, string? advice) =>
        advice is null ? Finding.Ok("schema", $"{pending}, which its first node makes") : Finding.Warning("schema", pending, advice);

    /// <param name="hasNode">A node that runs on the folder may have other settings than this command, and reports an unused store itself.</param>
    private static IEnumerable<Finding> CheckMove(Database database, bool hasNode)
    {
        using var tables = StoreTables.Of(database);
        if (hasNode && tables.Mark is { State: MoveState.Left } left)
        {
            var found = $"The store in {tables.Place} has moved to {left.OtherPlace}";
            return [Finding.Warning("database", found, "Delete this copy once the new store has a backup.")];
        }

        tables.Mark?.ThrowIfClosed();
        return !hasNode && UnusedStore.Explain(database, tables.FindSetting("id")) is { } advice
            ? [Finding.Warning("database", "The data folder has a store that nodes with these settings do not use", advice)]
            : [];
    }

    private static IEnumerable<Finding> CheckPayloads(Database database, AgentNetOptions options)
    {
        try
        {
            var key = new SealKeyStore(database, new PayloadSeal(options)).FindName();
            return [Finding.Ok("payloads", key is null ? "not encrypted" : $"encrypted with the key {key}")];
        }
        catch (AgentNetException missing)
        {
            return [Finding.Warning("payloads", missing.Message, "A node with these settings would not start.")];
        }
        catch (DbException)
        {
            // The first node that starts creates the tables.
            return [];
        }
    }

    private static Finding CheckFile(DatabaseInspector inspector, Database database) => inspector.FindDamage() is not { } damage
        ? Finding.Ok("database", database.Path)
        : Finding.Wrong("database", $"{database.Path} is damaged: {damage}", database.IsLocal
            ? "Stop all nodes, move the file away, and make it anew from a backup: agentnet restore FILE."
            : "Stop this node, move its folder away, and start it again: it gets a copy from the others.");
}
