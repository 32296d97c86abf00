using System.Data.Common;
using AgentNet.Storage.Moving;
using AgentNet.Storage.Postgres;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace AgentNet.Storage;

/// <summary>Copies a store into one file and back, and verifies the copy.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StoreBackup
{
    /// <summary>Copies the store as it is at one moment. Nodes may use it meanwhile.</summary>
    public static void Create(Database database, string target)
    {
        if (!database.IsPostgres && !File.Exists(database.Path))
        {
            throw new AgentNetException(
                "store-unavailable", $"There is no store {database.Path}. Name its folder with --data, or its database with --config or AgentNet:Database.");
        }

        RefuseExisting(target);
        var tables = database.IsPostgres ? ListTables(database) : [];
        RefuseMoved(database);

        Write(target, unfinished =>
        {
            if (database.IsPostgres)
            {
                PostgresTools.Dump(database.ConnectionString, ["--format=custom", $"--file={unfinished}", .. tables.Select(table => $"--table={table}")]);

                // Verifies the backup by reading all of it.
                PostgresTools.Restore(["--file=-", unfinished], PostgresTools.Discard);
            }
            else
            {
                using var store = Open(database.Path);
                using var copy = store.CreateCommand();
                copy.CommandText = "VACUUM INTO @target";
                copy.CommandTimeout = 0;
                copy.Parameters.AddWithValue("@target", unfinished);
                copy.ExecuteNonQuery();
                VerifyFile(unfinished);
            }
        });
    }

    /// <summary>Creates a store from a backup, which may be of another kind. Fails if a store exists already.</summary>
    public static void Restore(string backup, Database database) => Restore(backup, database, new StoreMover(_ => { }, CancellationToken.None));

    /// <param name="mover">Converts a backup of another kind.</param>
    internal static void Restore(string backup, Database database, StoreMover mover)
    {
        if (!File.Exists(backup))
            throw new AgentNetException("store-unavailable", $"There is no file {backup}.");

        if (StartsWith(backup, database.IsPostgres ? "SQLite format 3"u8 : "PGDMP"u8))
        {
            Convert(backup, database, mover);
        }
        else if (database.IsPostgres)
        {
            RestorePostgres(backup, database);
        }
        else
        {
            RefuseExisting(database.Path);
            Write(database.Path, unfinished =>
            {
                File.Copy(backup, unfinished);
                VerifyFile(unfinished);
            });
        }
    }

    private static void Convert(string backup, Database database, StoreMover mover)
    {
        try
        {
            if (database.IsPostgres)
            {
                VerifyFile(backup);
                using var file = new SqliteTables(Path.GetFullPath(backup), isReadOnly: true);
                mover.Restore(file, database);
            }
            else
            {
                var dump = new PostgresDump(backup);
                var schema = ChooseStore(dump.FindSchemas(), database.WantedSchema ?? PostgresSchema.DefaultName, current: "public");
                mover.Restore(new DumpTables(dump, schema, $"the file {Path.GetFullPath(backup)}"), database);
            }
        }
        catch (Exception error) when (error is IOException or DbException)
        {
            throw new AgentNetException("store-unavailable", $"{backup} cannot be restored: {error.Message}", error);
        }
    }

    // A job that still has the settings from before a move would replace all backups by outdated ones.
    private static void RefuseMoved(Database database)
    {
        try
        {
            using var tables = StoreTables.Of(database);
            tables.Mark?.ThrowIfClosed();
        }
        catch (DbException error)
        {
            throw new AgentNetException("store-unavailable", $"The store cannot be opened: {error.Message}", error);
        }
    }

    private static bool StartsWith(string backup, ReadOnlySpan<byte> signature)
    {
        try
        {
            using var file = File.OpenRead(backup);
            var start = new byte[signature.Length];
            return file.CanSeek && signature.SequenceEqual(start.AsSpan(0, file.Read(start)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new AgentNetException("store-unavailable", $"{backup} cannot be read: {error.Message}", error);
        }
    }

    private static List<string> ListTables(Database database)
    {
        try
        {
            return database.Schema.HasStore
                ? database.Read(database.Schema.ListTables)
                : throw new AgentNetException("store-unavailable", $"The schema '{database.Schema.Name}' has no store. Check AgentNet:Database and AgentNet:DatabaseSchema.");
        }
        catch (DbException error)
        {
            throw new AgentNetException("store-unavailable", $"The database cannot be opened: {error.Message}", error);
        }
    }

    private static void RestorePostgres(string backup, Database database)
    {
        try
        {
            if (database.Schema.HasStore)
            {
                throw new AgentNetException(
                    "store-exists", $"AgentNet:Database has a store already in the schema '{database.Schema.Name}', which is not overwritten. Name another database.");
            }

            var dump = new PostgresDump(backup);
            using var source = database.Connector.Host.CreateSource(settings =>
            {
                settings.Pooling = false;
                settings.CommandTimeout = 0;
                settings.SearchPath = new NpgsqlConnectionStringBuilder(database.ConfiguredConnectionString).SearchPath;
            });
            using var db = new DataConnection(PostgresSessions.CreateOptions(source.CreateConnection, ConnectionRetry.Silent));
            using var transaction = db.BeginTransaction();

            // Large tables take long, and hosting companies limit the time of statements. A node that starts meanwhile waits for the lock.
            db.Run($"SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0; SELECT pg_advisory_xact_lock(1)");
            var catalog = PostgresCatalog.Read(db);
            var from = ChooseStore(dump.FindSchemas(), database.Schema.Name, catalog.CurrentSchema);

            // Earlier releases find a store only in the current schema, so their backups return there if possible.
            var staysCurrent = database.WantedSchema is null && from == catalog.CurrentSchema && catalog.FindForeignNames(from).Count == 0
                && db.ReadValue<bool>($"SELECT has_schema_privilege(current_schema(), 'CREATE')");
            var to = staysCurrent ? from : database.Schema.Name;
            catalog.Check(to);
            db.Run($"SELECT set_config('search_path', {new SqlName(to).ToString()}, true)");
            PostgresSchema.Create(db, catalog, to);
            dump.Restore(from, (NpgsqlConnection)db.Transaction!.Connection!);
            PostgresSchema.AssignLockSpace(db, catalog, to);

            // The copy has no standby, for which its nodes would wait.
            db.Run($"DELETE FROM {new SqlName(to)}.settings WHERE name LIKE {WriteLease.SettingsPattern}");

            // The nodes of the original are not those of the copy.
            db.Run($"DELETE FROM settings WHERE name = {DeploymentStore.Setting}");
            var restored = PostgresCatalog.Read(db);
            foreach (var table in NodeStore.TableNames.Where(table => restored.Has(to, table))) db.Run($"DELETE FROM {new SqlName(table)}");
            transaction.Commit();
        }
        catch (Exception error) when (error is IOException or DbException)
        {
            throw new AgentNetException("store-unavailable", $"{backup} cannot be restored: {error.Message}", error);
        }
    }

    private static string ChooseStore(List<string> schemas, string wanted, string? current) => schemas switch
    {
        [] => throw new IOException("it contains no store."),
        [var only] => only,
        _ => schemas.Find(schema => schema == wanted) ?? schemas.Find(schema => schema == current)
            ?? throw new IOException($"it has stores in the schemas {string.Join(", ", schemas)}. Set AgentNet:DatabaseSchema to one of them."),
    };

    /// <summary>Writes a file under a temporary name, and renames it once it is complete.</summary>
    private static void Write(string path, Action<string> write)
    {
        var unfinished = path + ".unfinished";
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.Delete(unfinished);
            write(unfinished);
            File.Move(unfinished, path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or SqliteException)
        {
            throw new AgentNetException("store-unavailable", $"{path} cannot be written: {error.Message}", error);
        }
        finally
        {
            if (File.Exists(unfinished)) File.Delete(unfinished);
        }
    }

    private static void VerifyFile(string path)
    {
        using var copy = Open(path);
        using var check = copy.CreateCommand();
        check.CommandText = "PRAGMA integrity_check";
        if (check.ExecuteScalar() is not "ok" and var problem)
            throw new IOException($"the copy is damaged ({problem}).");
    }

    private static void RefuseExisting(string path)
    {
        if (File.Exists(path)) throw new AgentNetException("store-exists", $"{path} exists already, and is not overwritten. Choose another place.");
    }

    // Without a pool, which would keep the file open.
    private static SqliteConnection Open(string path)
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadWrite, Pooling = false }.ConnectionString);
        connection.Open();
        return connection;
    }
}
