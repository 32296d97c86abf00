using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using AgentNet.Common.Compatibility;
using AgentNet.Storage.Moving;
using AgentNet.Storage.Postgres;
using AgentNet.Storage.Replication;
using LinqToDB;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage;

/// <summary>Opens the store when a node starts, creates its tables, and keeps its format.</summary>
public sealed partial class Database
{
    private static readonly TimeSpan TimeToAnswer = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);

    /// <summary>The id by which nodes know that they share a store. It is empty before <see cref="Initialize()"/>.</summary>
    public string StoreId { get; private set; } = "";

    /// <summary>The format of the stored data. It stays below <see cref="NewestFormat"/> until a node needs the newer one.</summary>
    public int Format { get; private set; }

    /// <summary>Translates a query without running it. linq2db needs long for the first one, and a starting node can do other work meanwhile.</summary>
    internal static void WarmUp(AgentNetOptions options)
    {
        var provider = options.Database is null || options.IsReplicated ? ProviderName.SQLiteMS : ProviderName.PostgreSQL15;
        using var db = new DataConnection(new DataOptions().UseConnectionString(provider, ""));
        db.GetTable<NodeRow>().ToSqlQuery();
    }

    /// <summary>Waits up to a minute for a database server that does not answer, since it may be starting too.</summary>
    public void WaitUntilAvailable(CancellationToken cancellationToken)
    {
        var (clock, wasLogged) = (Stopwatch.StartNew(), false);
        while (IsPostgres && clock.Elapsed < TimeToAnswer && FindTemporaryProblem() is { } problem)
        {
            if (!wasLogged) _log.LogWarning("The database does not answer yet. The node waits for it, for up to {Seconds} s: {Problem}", TimeToAnswer.TotalSeconds, problem);
            wasLogged = true;
            cancellationToken.WaitHandle.WaitOne(AskAgainAfter);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Makes this the database that several nodes keep together, and waits until a majority of them has it.</summary>
    internal void Connect(ReplicatedStore replicas, CancellationToken cancellationToken)
    {
        if (Replicas is not null) return;

        Task.Run(() => replicas.StartAsync(cancellationToken), cancellationToken).GetAwaiter().GetResult();
        Replicas = replicas;
    }

    /// <summary>Creates the tables that do not exist yet.</summary>
    public void Initialize() => Initialize(CancellationToken.None);

    /// <param name="cancellationToken">Ends the wait for a table that another session has locked.</param>
    internal void Initialize(CancellationToken cancellationToken)
    {
        try
        {
            StoreId = InitializeTables(cancellationToken);
        }
        catch (DbException refused) when (refused.LacksPrivilege() && _postgres is not null)
        {
            throw new AgentNetException("store-unavailable", $"The database cannot be opened: {refused.Message}. {PostgresMigration.Advise(this)}", refused);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or DbException)
        {
            throw new AgentNetException("store-unavailable", $"The {(IsPostgres ? "database" : $"store {Path}")} cannot be opened: {error.Message}", error);
        }
    }

    /// <summary>Reads the format of a store, and creates nothing.</summary>
    /// <exception cref="AgentNetException">There is no store, or this build cannot read it.</exception>
    internal void OpenForReading()
    {
        if (IsPostgres ? !Schema.HasStore : _memory is null && !File.Exists(Path))
        {
            var place = IsPostgres ? $"in the schema '{Schema.Name}'" : Path;
            throw new AgentNetException(
                "store-unavailable",
                $"There is no store {place}. Set AgentNet:DataFolder or AgentNet:Database as on the nodes."
                + (IsPostgres ? " The first node creates a new one, and so does `agentnet migrate`." : ""));
        }

        ThrowIfMoved();
        UseFormat(Read(db => db.FindSetting("format")) ?? $"{Formats.Oldest}");
        StoreId = Read(db => db.FindSetting("id")) ?? "";
    }

    /// <summary>Changes the store to the newest format. Earlier builds refuse it from then on.</summary>
    public void RaiseFormat() => RaiseFormat(NewestFormat);

    internal void RaiseFormat(int format)
    {
        if (Format >= format) return;

        // Another node may have raised it further since this one read it.
        Write([$"UPDATE settings SET value = {format.ToString()} WHERE name = 'format' AND CAST(value AS INTEGER) < {format}"]);
        Format = Math.Max(Format, format);
    }

    /// <exception cref="AgentNetException">The store has moved away, or is an unfinished copy.</exception>
    internal void ThrowIfMoved() => Read(MoveMark.Find)?.ThrowIfClosed();

    /// <summary>Returns why the database does not answer. Null if it does, or if waiting would not help, as with a wrong password.</summary>
    private string? FindTemporaryProblem()
    {
        try
        {
            Read(db => db.ReadValue<int>($"SELECT 1"));
            return null;
        }
        catch (DbException failure)
        {
            return failure.IsTransient || PostgresPooler.IsServerDown(failure) ? failure.Message : null;
        }
    }

    private string InitializeTables(CancellationToken cancellationToken)
    {
        if (!IsPostgres && Replicas is null && _memory is null) PrepareFile();

        DefaultsStore.RecordRelease(this);
        if (IsPostgres) UpdateSchema(cancellationToken);
        else Tables.Update(this);
        FindOrAddSetting(DefaultsStore.ReleaseSetting, EarlierRelease.None.Name);
        UseFormat(FindOrAddSetting("format", $"{Formats.Oldest}"));
        return FindOrAddSetting("id", Guid.NewGuid().ToString("n"));
    }

    private void UseFormat(string stored)
    {
        Format = int.Parse(stored, CultureInfo.InvariantCulture);
        if (Format > NewestFormat)
        {
            ThrowIfMoved();
            throw new AgentNetException("store-format", $"The store has format {Format}, and this build reads {NewestFormat}. Use the build that wrote it.");
        }
    }

    /// <summary>Returns the stored value of a setting, or stores this one if there is none.</summary>
    internal string FindOrAddSetting(string name, string value)
    {
        // A node also starts while PostgreSQL confirms no writes.
        if (Read(db => db.FindSetting(name)) is { } stored) return stored;

        Write([$"INSERT INTO settings(name, value) VALUES ({name}, {value}) ON CONFLICT DO NOTHING"]);
        return Read(db => db.FindSetting(name)!);
    }

    // Write-ahead logging is twice as fast as SQLite's default, and readers do not block the writer.
    private void PrepareFile()
    {
        var folder = System.IO.Path.GetDirectoryName(Path)!;
        Directory.CreateDirectory(folder);
        if (File.Exists(System.IO.Path.Combine(folder, "journal.db")))
            throw new AgentNetException("store-format", $"The folder {folder} was written by a build before 0.2. Choose another AgentNet:DataFolder.");

        using var connection = new SqliteConnection(ConnectionString);
        connection.Open();
        Execute(connection, "PRAGMA journal_mode = WAL");
    }
}
