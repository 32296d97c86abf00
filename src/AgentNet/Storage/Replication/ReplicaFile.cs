using AgentNet.Messages;
using AgentNet.Storage.Sqlite;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Data.Sqlite;
using Microsoft.Win32.SafeHandles;
using SQLitePCL;

namespace AgentNet.Storage.Replication;

/// <summary>
/// Applies the log to this node's SQLite file. Each transaction also stores the number of its entry, so entries that are applied again after a restart
/// have no effect. The file is its own snapshot, which a <see cref="CopySender"/> sends when another replica needs one.
/// </summary>
internal sealed class ReplicaFile : IStateMachine, IDisposable
{
    /// <summary>How much the log grows until its older half is deleted. The newer half spares a copy for a replica that was away for a moment.</summary>
    public const long MaxLog = 64 << 20;

    /// <summary>How much the log may grow for a replica that still needs it, unless the store is larger.</summary>
    private const long MaxKeptLog = 1 << 30;

    // The log repeats what the file has lost in a power failure. The size limit returns the space that SQLite has taken during a FilePin.
    private const string Prepare = $"{Database.PrepareConnection}; PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 16777216";

    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(1);

    private readonly string _path;
    private readonly DataDisk _disk;
    private readonly CopyReceiver _copy;
    private readonly ReplicaMembers _members;
    private readonly ILogger _log;
    private readonly SqliteWriter _writer;
    private readonly RecentWrites _recent = new();

    // The entries after which the log may begin, each with the bytes of the log since the one before.
    private readonly Queue<(long Entry, long Term, long Bytes)> _marks = [];
    private long _bytesSinceMark;
    private FileState? _state;
    private SafeFileHandle? _content;

    public ReplicaFile(string folder, DataDisk disk, CopyReceiver copy, ReplicaMembers members, ILogger log)
    {
        _path = Path.Combine(folder, "agentnet.db");
        _disk = disk;
        _copy = copy;
        _members = members;
        _log = log;
        _writer = new SqliteWriter(ConnectionString(_path), Prepare);
        File.Delete(NextPath);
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

    public ISnapshot? Snapshot => _state is { } state ? new LogStart(state.SnapshotEntry, state.SnapshotTerm) : null;

    public long Bytes => new FileInfo(_path) is { Exists: true } file ? file.Length : 0;

    /// <summary>Whether the node has begun to read the file. Until then, a copy can simply take its place.</summary>
    public bool IsInUse { get; set; }

    /// <summary>Returns, for each other replica that catches up, the last entry that it has.</summary>
    public Func<IEnumerable<long>> FindOtherEntries { get; init; } = () => [];

    private string NextPath => $"{_path}.new";

    public static SqliteConnection Open(string path)
    {
        var connection = new SqliteConnection(ConnectionString(path));
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = Database.WaitForLock;
        command.ExecuteNonQuery();
        return connection;
    }

    /// <summary>
    /// Returns a handle that reads the bytes of the file. It must stay open: on Unix, closing any handle of a file drops SQLite's locks on it.
    /// </summary>
    public Task<SafeFileHandle> OpenContentAsync(CancellationToken cancellationToken) =>
        _writer.UseAsync(_ => _content ??= File.OpenHandle(_path, share: FileShare.ReadWrite | FileShare.Delete), cancellationToken);

    public async Task<FilePin> PinAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await _writer.UseAsync(_ => FilePin.TryCreate(_path, _disk), cancellationToken) is { } pin) return pin;

            await Task.Delay(TryAgainAfter, cancellationToken);
        }
    }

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
            _bytesSinceMark += payload.Length;
            if (_bytesSinceMark >= MaxLog / 2)
            {
                _marks.Enqueue((entry.Index, entry.Term, _bytesSinceMark));
                _bytesSinceMark = 0;
            }

            // After a restart, the log repeats entries that are already in the file.
            if (entry.Index <= LastEntry) return entry.Index;

            await ApplyAsync(entry.Index, entry.Term, ReplicatedWrites.Parser.ParseFrom(payload), token);
            await ShortenLogAsync();

            // Another leader may still have had the entries for which a copy was begun.
            if (IsInUse) await _copy.DiscardAsync();
        }

        return entry.Index;
    }

    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => default;

    public void Dispose()
    {
        _writer.Dispose();
        _content?.Dispose();
    }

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

    /// <summary>Lets DotNext delete the log up to the last mark but one, or as far as no other replica needs it.</summary>
    private async Task ShortenLogAsync()
    {
        while (_marks.Count > 1 && !IsLogNeeded(_marks.Peek().Entry))
        {
            var (entry, term, _) = _marks.Dequeue();
            await SyncAsync($"UPDATE replica SET snapshot_entry = {entry}, snapshot_term = {term}");
            _state = _state! with { SnapshotEntry = entry, SnapshotTerm = term };
        }
    }

    private bool IsLogNeeded(long mark) =>
        FindOtherEntries().Any(entry => entry >= _state!.SnapshotEntry && entry < mark)
        && _marks.Sum(part => part.Bytes) < Math.Max(MaxKeptLog, Bytes)
        && _disk.FindProblem(_disk.Reserve + MaxLog) is null;

    /// <summary>Runs a statement, and returns when this and all earlier ones are on the disk.</summary>
    private async Task SyncAsync(Statement statement)
    {
        await _writer.WriteAsync([$"PRAGMA synchronous = FULL"], CancellationToken.None);
        await _writer.WriteAsync([statement], CancellationToken.None);
        await _writer.WriteAsync([$"PRAGMA synchronous = NORMAL"], CancellationToken.None);
    }

    /// <summary>Gets the entries up to the snapshot. A copy may have more, which this replica then skips in its log.</summary>
    private async Task RestoreAsync(LogEntry snapshot, CancellationToken cancellationToken)
    {
        var offer = await _copy.ReadOfferAsync(snapshot, cancellationToken);
        var needsCopy = offer.Network != Network || LastEntry < snapshot.Index;
        if (needsCopy) await _copy.FetchAsync(offer, snapshot.Index, copies: IsInUse ? 2 : 1, cancellationToken);

        Statement beginLog = $"UPDATE replica SET snapshot_entry = {snapshot.Index}, snapshot_term = {offer.Term}";
        try
        {
            if (needsCopy) await InstallAsync(beginLog);

            // After a move, this also syncs the folder: SQLite does that for a new write-ahead log.
            await SyncAsync(beginLog);
            _marks.Clear();
            _bytesSinceMark = 0;
        }
        finally
        {
            // Also after a failure, so that no entry of the copy is applied again.
            Load();
        }

        if (needsCopy) _log.LogInformation("The replica has received a copy of the store, up to entry {Entry}.", LastEntry);
        foreach (var result in _recent.All) Applied?.Invoke(result);
        await _copy.DiscardAsync();
    }

    /// <summary>Replaces the content of the file by the copy. After a crash, the file has either the old or the new content.</summary>
    private async Task InstallAsync(Statement beginLog)
    {
        using (var copy = new SqliteWriter(ConnectionString(_copy.Path), "PRAGMA synchronous = FULL"))
            await copy.WriteAsync([beginLog], CancellationToken.None);
        if (!IsInUse && await _writer.CloseAsync(TryMoveCopy)) return;

        // Readers see either the old or the new content, which passes through SQLite's write-ahead log.
        var size = new FileInfo(_copy.Path).Length;
        _copy.RequireRoom((2 * size) + Math.Max(0, size - Bytes));
        await _writer.CloseAsync(() =>
        {
            using var source = Open(_copy.Path);
            using var destination = Open(_path);
            source.BackupDatabase(destination);
            return true;
        });
    }

    /// <summary>Returns false if another connection or program has the file open.</summary>
    private bool TryMoveCopy()
    {
        // The copy must not meet the write-ahead log of the old file. SQLite removes it only for the last connection.
        if (!TrySetJournalMode("delete")) return false;

        try
        {
            _content?.Dispose();
            _content = null;

            // Only a move within one file system is atomic.
            File.Move(_copy.Path, NextPath, overwrite: true);
            using (var next = File.OpenHandle(NextPath, access: FileAccess.ReadWrite)) RandomAccess.FlushToDisk(next);
            File.Move(NextPath, _path, overwrite: true);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (File.Exists(NextPath)) File.Move(NextPath, _copy.Path, overwrite: true);
            TrySetJournalMode("wal");
            return false;
        }
    }

    private bool TrySetJournalMode(string mode)
    {
        try
        {
            using var connection = Open(_path);
            using var command = connection.CreateCommand();
            command.CommandTimeout = 1;
            command.CommandText = "PRAGMA busy_timeout = 0";
            command.ExecuteNonQuery();
            command.CommandText = $"PRAGMA journal_mode = {mode}";
            return mode.Equals(command.ExecuteScalar());
        }
        catch (SqliteException busy) when (busy.SqliteErrorCode == raw.SQLITE_BUSY)
        {
            return false;
        }
    }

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

    private static string ConnectionString(string path) =>
        new SqliteConnectionStringBuilder { DataSource = path, DefaultTimeout = 30, Pooling = false }.ConnectionString;

    /// <summary>The row in the table "replica".</summary>
    /// <param name="Entry">The last entry that is in the file.</param>
    /// <param name="SnapshotEntry">The entry after which the log begins.</param>
    /// <param name="Forgotten">The last entry whose results are no longer known.</param>
    private sealed record FileState(string Network, long Entry, long Term, long SnapshotEntry, long SnapshotTerm, long Forgotten);

    /// <summary>Tells DotNext after which entry the log begins. <see cref="ReplicaLog"/> sends another snapshot in its place.</summary>
    private sealed record LogStart(long Index, long Term) : ISnapshot
    {
        public long? Length => null;

        public bool IsReusable => true;

        public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : IAsyncBinaryWriter => throw new NotSupportedException();
    }
}
