using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage;

/// <summary>Copies a store into one file and back, and verifies the copy.</summary>
public static partial class StoreBackup
{
    /// <summary>Copies the store as it is at one moment. Nodes may use it meanwhile.</summary>
    public static void Create(Database database, string target)
    {
        if (!database.IsPostgres && !File.Exists(database.Path))
            throw new AgentNetException("store-unavailable", $"There is no store {database.Path}. Name its folder with --data.");
        RefuseExisting(target);
        var tables = database.IsPostgres ? ListTables(database) : [];

        Write(target, unfinished =>
        {
            if (database.IsPostgres)
            {
                PostgresTools.Run("pg_dump", database.ConnectionString, ["--format=custom", $"--file={unfinished}", .. tables.Select(table => $"--table={table}")]);

                // Verifies the backup by reading all of it.
                PostgresTools.Run("pg_restore", database.ConnectionString, "--file=/dev/null", unfinished);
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

    /// <summary>Creates a store from a backup. Fails if a store exists already.</summary>
    public static void Restore(string backup, Database database)
    {
        if (!File.Exists(backup))
            throw new AgentNetException("store-unavailable", $"There is no file {backup}.");
        if (database.IsPostgres)
        {
            RestorePostgres(backup, database);
            return;
        }

        RefuseExisting(database.Path);
        Write(database.Path, unfinished =>
        {
            File.Copy(backup, unfinished);
            VerifyFile(unfinished);
        });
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

            var contents = PostgresTools.Run("pg_restore", database.ConnectionString, "--list", backup);
            var schemas = StoreEntry().Matches(contents).Select(entry => entry.Groups["schema"].Value).ToList();
            var schema = schemas.Contains(database.Schema.Name) ? database.Schema.Name : schemas.FirstOrDefault() ?? throw new IOException("it contains no store.");

            // pg_restore cannot rename a schema, and the nodes must find the store afterwards.
            using var db = Database.OpenPostgres(database.ConfiguredConnectionString);
            var catalog = PostgresCatalog.Read(db);
            if (schema != database.Schema.Name && (database.WantedSchema is not null || schema != catalog.CurrentSchema))
                throw new IOException($"its store belongs in the schema '{schema}', not in '{database.Schema.Name}'. Set AgentNet:DatabaseSchema to '{schema}'.");
            catalog.Check(schema);

            // Backups of earlier builds contain the whole database, and create their schemas themselves.
            if (!contents.Contains($" SCHEMA - {schema} ")) PostgresSchema.Create(db, catalog, schema);
            PostgresTools.Run("pg_restore", database.ConnectionString, "--single-transaction", "--exit-on-error", "--no-owner", "--dbname=", backup);
            PostgresSchema.AssignLockSpace(db, catalog, schema);
        }
        catch (Exception error) when (error is IOException or DbException)
        {
            throw new AgentNetException("store-unavailable", $"{backup} cannot be restored: {error.Message}", error);
        }
    }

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

    // A line of `pg_restore --list`. Few applications have a table of this name, and every store has.
    [GeneratedRegex(@"^\d+; \d+ \d+ TABLE (?!DATA )(?<schema>.+) descriptors ", RegexOptions.Multiline)]
    private static partial Regex StoreEntry();
}
