using System.Buffers.Binary;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace AgentNet.Storage.Replication;

/// <summary>
/// Applies the log to this node's SQLite file. Each transaction also stores the number of its entry, so entries that are applied again after a restart
/// have no effect. The file is its own snapshot: a copy is made only when another replica needs one.
/// </summary>
internal sealed class ReplicaFile : IStateMachine, IDisposable
{
    /// <summary>How much the log grows until its older part is deleted.</summary>
    public const long MaxLog = 64 << 20;

    // The log repeats what the file has lost in a power failure.
    private const string Prepare = $"{Database.PrepareConnection}; PRAGMA synchronous = NORMAL";

    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(1);

    private readonly string _path;
    private readonly string _copies;
    private readonly ReplicaMembers _members;
    private readonly ILogger _log;
    private readonly string _connectionString;
    private readonly SqliteWriter _writer;
    private readonly RecentWrites _recent = new();
    private FileState? _state;
    private long _logSize;

    public ReplicaFile(string folder, string copies, ReplicaMembers members, ILogger log)
    {
        (_path, _copies, _members, _log) = (Path.Combine(folder, "agentnet.db"), copies, members, log);
        _connectionString = new SqliteConnectionStringBuilder { DataSource = _path, DefaultTimeout = 30, Pooling = false }.ConnectionString;
        _writer = new SqliteWriter(_connectionString, Prepare);
        Load();
    }

    /// <summary>Raised for each write that is in the file.</summary>
    public event Action<WriteResult>? Applied;

    /// <summary>Whether the file has any tables.</summary>
    public bool HasData { get; private set; }

    /// <summary>The network to which the data belongs, or null if it comes from a single node or there is none.</summary>
    public string? Network => _state?.Network;

    public long LastEntry => _state?.Entry ?? 0;

    /// <summary>Why this machine cannot apply an entry at the moment, for example because its disk is full.</summary>
    public SqliteException? Fault { get; private set; }

    public ISnapshot? Snapshot => _state is { } state ? new FileSnapshot(this, state.SnapshotEntry, state.SnapshotTerm) : null;

    /// <summary>Makes the file the beginning of a new network, whatever is in it.</summary>
    public async Task FormAsync()
    {
        // Other replicas can have the content of the file only as a snapshot, so the log begins after one.
        await _writer.WriteAsync(
            [
                $"DROP TABLE IF EXISTS replica",
                $"DROP TABLE IF EXISTS replica_writes",
                $"CREATE TABLE replica(network TEXT NOT NULL, entry INTEGER NOT NULL, term INTEGER NOT NULL, snapshot_entry INTEGER NOT NULL, snapshot_term INTEGER NOT NULL, forgotten INTEGER NOT NULL)",
                $"CREATE TABLE replica_writes(entry INTEGER PRIMARY KEY, results BLOB NOT NULL)",
                $"INSERT INTO replica VALUES ({Guid.NewGuid().ToString("n")}, 1, 0, 1, 0, 1)",
            ],
            CancellationToken.None);
        await SyncAsync($"UPDATE replica SET entry = 1");
        Load();
    }

    public async ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        if (entry.IsSnapshot) await RestoreAsync(entry, token);
        else if (entry.IsConfiguration)
        {
            // The log begins to apply entries before DotNext has told it where to store members.
            await _members.SaveConfigurationAsync(entry, entry.Index, token);
        }
        else if (entry.TryGetPayload(out var payload) && !payload.IsEmpty)
        {
            // After a restart, the log repeats entries that are already in the file.
            _logSize += payload.Length;
            if (entry.Index <= LastEntry) return entry.Index;

            await ApplyAsync(entry.Index, entry.Term, ReplicatedWrites.Parser.ParseFrom(payload), token);
            if (_logSize > MaxLog) await ShortenLogAsync();
        }

        return entry.Index;
    }

    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => default;

    public void Dispose() => _writer.Dispose();

    private async Task ApplyAsync(long index, long term, ReplicatedWrites writes, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var (results, forgotten) = await _writer.TransactAsync(transaction => Apply(transaction, index, term, writes), cancellationToken);
                _state = _state! with { Entry = index, Term = term, Forgotten = forgotten };
                _recent.Add(index, results, forgotten);
                if (Fault is not null) _log.LogInformation("The replica continues: it can write to {File} again.", _path);
                Fault = null;
                foreach (var result in results.Results) Applied?.Invoke(result);
                return;
            }
            catch (SqliteException fault)
            {
                // The other replicas can apply this entry, so this one must not skip it.
                if (Fault is null) _log.LogError("The replica cannot write to {File}, and tries again every second: {Problem}", _path, fault.Message);
                Fault = fault;
                await Task.Delay(TryAgainAfter, cancellationToken);
            }
        }
    }

    private (WriteResults Results, long Forgotten) Apply(SqliteTransaction transaction, long index, long term, ReplicatedWrites entry)
    {
        var results = new WriteResults();
        var ids = new HashSet<ByteString>();
        foreach (var write in entry.Writes)
        {
            if (!_recent.Contains(write.Id) && ids.Add(write.Id)) results.Results.Add(Apply(transaction, write));
        }

        var forgotten = _recent.FindForgotten(results.Results.Count) ?? _state!.Forgotten;
        object[][] row = [[index, results.ToByteArray()]];
        _writer.Run(
            transaction.Connection!,
            transaction,
            [
                $"INSERT INTO replica_writes(entry, results) VALUES {row}",
                $"UPDATE replica SET entry = {index}, term = {term}, forgotten = {forgotten}",
                $"DELETE FROM replica_writes WHERE entry <= {forgotten}",
            ]);
        return (results, forgotten);
    }

    private WriteResult Apply(SqliteTransaction transaction, ReplicatedWrite write)
    {
        var result = new WriteResult { Id = write.Id };
        if (write.After < _state!.Forgotten)
        {
            // It may have taken effect in an entry whose results are no longer known.
            (result.Error, result.Message) = (raw.SQLITE_BUSY, "The write arrived too late at the replicated store.");
            return result;
        }

        transaction.Save("write");
        try
        {
            if (_writer.Run(transaction.Connection!, transaction, write.ToStatements()) is { } changed) result.Changed = changed;
            else transaction.Rollback("write");
        }
        catch (Exception refusal) when (IsSameEverywhere(refusal))
        {
            transaction.Rollback("write");
            var (error, extended) = refusal is SqliteException { SqliteErrorCode: var code, SqliteExtendedErrorCode: var detail } ? (code, detail) : (raw.SQLITE_ERROR, raw.SQLITE_ERROR);
            (result.Error, result.ExtendedError, result.Message) = (error, extended, refusal.Message);
        }

        transaction.Release("write");
        return result;
    }

    /// <summary>Whether a statement fails on every machine, rather than because of this one.</summary>
    private static bool IsSameEverywhere(Exception failure) => failure is InvalidOperationException or SqliteException
    {
        SqliteErrorCode: raw.SQLITE_ERROR or raw.SQLITE_CONSTRAINT or raw.SQLITE_MISMATCH or raw.SQLITE_RANGE or raw.SQLITE_TOOBIG,
    };

    /// <summary>Lets DotNext delete the log up to the last applied entry.</summary>
    private async Task ShortenLogAsync()
    {
        var state = _state! with { SnapshotEntry = _state.Entry, SnapshotTerm = _state.Term };
        await SyncAsync($"UPDATE replica SET snapshot_entry = {state.SnapshotEntry}, snapshot_term = {state.SnapshotTerm}");
        (_state, _logSize) = (state, 0);
    }

    /// <summary>Runs a statement, and returns when this and all earlier ones are on the disk.</summary>
    private async Task SyncAsync(Statement statement)
    {
        await _writer.WriteAsync([$"PRAGMA synchronous = FULL"], CancellationToken.None);
        await _writer.WriteAsync([statement], CancellationToken.None);
        await _writer.WriteAsync([$"PRAGMA synchronous = NORMAL"], CancellationToken.None);
    }

    private async Task RestoreAsync(LogEntry snapshot, CancellationToken cancellationToken)
    {
        var copy = NewCopy();
        long term;
        try
        {
            await using (var file = File.Create(copy))
            {
                await snapshot.WriteToAsync(file, token: cancellationToken);
                term = FileSnapshot.Check(file);
            }

            // Readers see either the old or the new content.
            using (var source = Open(copy))
            using (var destination = Open(_path)) source.BackupDatabase(destination);
            await SyncAsync($"UPDATE replica SET snapshot_entry = {snapshot.Index}, snapshot_term = {term}");
        }
        finally
        {
            File.Delete(copy);
        }

        Load();
        _log.LogInformation("The replica has received a copy of the store, up to entry {Entry}.", LastEntry);
        foreach (var result in _recent.All) Applied?.Invoke(result);
    }

    private string NewCopy() => Path.Combine(_copies, $"copy-{Guid.NewGuid():n}");

    private void Load()
    {
        using var connection = Open(_path);
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA journal_mode = WAL";
        command.ExecuteNonQuery();
        command.CommandText = "SELECT COUNT(*), COUNT(*) FILTER (WHERE name = 'replica') FROM sqlite_master";
        using (var tables = command.ExecuteReader())
        {
            tables.Read();
            HasData = tables.GetInt64(0) > 0;
            if (tables.GetInt64(1) == 0) return;
        }

        command.CommandText = "SELECT network, entry, term, snapshot_entry, snapshot_term, forgotten FROM replica";
        using (var row = command.ExecuteReader())
        {
            row.Read();
            _state = new(row.GetString(0), row.GetInt64(1), row.GetInt64(2), row.GetInt64(3), row.GetInt64(4), row.GetInt64(5));
        }

        _recent.Clear();
        command.CommandText = "SELECT entry, results FROM replica_writes ORDER BY entry";
        using var writes = command.ExecuteReader();
        while (writes.Read()) _recent.Add(writes.GetInt64(0), WriteResults.Parser.ParseFrom((byte[])writes[1]), _state.Forgotten);
    }

    private static SqliteConnection Open(string path)
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = path, DefaultTimeout = 30, Pooling = false }.ConnectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = Database.WaitForLock;
        command.ExecuteNonQuery();
        return connection;
    }

    /// <summary>The row in the table "replica".</summary>
    /// <param name="Entry">The last entry that is in the file.</param>
    /// <param name="SnapshotEntry">The entry after which the log begins.</param>
    /// <param name="Forgotten">The last entry whose results are no longer known.</param>
    private sealed record FileState(string Network, long Entry, long Term, long SnapshotEntry, long SnapshotTerm, long Forgotten);

    /// <summary>Sends a copy of the file. It may have more entries than the snapshot promises, which the receiver then skips in its log.</summary>
    private sealed class FileSnapshot(ReplicaFile file, long index, long term) : ISnapshot
    {
        private const int EndSize = 2 * sizeof(long);

        public long Index => index;

        public long Term => term;

        public long? Length => null;

        public bool IsReusable => true;

        /// <summary>Removes what follows the file in a received copy: its length, and the term of the snapshot.</summary>
        /// <returns>The term.</returns>
        public static long Check(FileStream copy)
        {
            Span<byte> end = stackalloc byte[EndSize];
            var length = copy.Length - EndSize;
            copy.Position = Math.Max(0, length);
            if (copy.ReadAtLeast(end, EndSize, throwOnEndOfStream: false) < EndSize || BinaryPrimitives.ReadInt64LittleEndian(end) != length)
                throw new InvalidDataException("The copy of the store is incomplete.");

            copy.SetLength(length);
            return BinaryPrimitives.ReadInt64LittleEndian(end[sizeof(long)..]);
        }

        public async ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : IAsyncBinaryWriter
        {
            var copy = file.NewCopy();
            try
            {
                using (var source = Open(file._path))
                using (var destination = Open(copy)) source.BackupDatabase(destination);
                await using var content = File.OpenRead(copy);
                await writer.CopyFromAsync(content, null, token);
                await writer.WriteLittleEndianAsync(content.Length, token);
                await writer.WriteLittleEndianAsync(term, token);
            }
            finally
            {
                File.Delete(copy);
            }
        }
    }
}
