using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Audit;
using AgentNet.Messages;
using AgentNet.Sealing;
using AgentNet.Storage.Audit;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;
using Microsoft.Data.Sqlite;

namespace AgentNet.Storage;

/// <summary>Stores the rows of the audit log. All nodes add to one chain. A row that another node has added in the meantime takes its number, so the slower node tries again.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AuditStore
{
    private const int DeletedAtOnce = 10_000;
    private const int CheckedAtOnce = 100;
    private const int TasksAtOnce = 500;
    private static readonly byte[] NoHash = [];

    private readonly Database? _database;
    private readonly DataOptions _options;

    public AuditStore(Database database) => (_database, _options) = (database, database.Options);

    private AuditStore(DataOptions options) => _options = options;

    /// <summary>Opens the file of a store or of a backup, to read it.</summary>
    public static AuditStore OfFile(string path)
    {
        if (!File.Exists(path)) throw new AgentNetException("store-unavailable", $"There is no file {path}.");

        var file = new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadOnly, Pooling = false };
        var store = new AuditStore(new DataOptions().UseConnectionString(ProviderName.SQLiteMS, file.ConnectionString));
        try
        {
            using var db = new DataConnection(store._options);
            if (db.ReadValue<long>($"SELECT count(*) FROM sqlite_master WHERE name = 'audit'") == 0)
                throw new AgentNetException("store-format", $"{path} has no audit log, since an earlier version wrote it.");
            return store;
        }
        catch (SqliteException wrong)
        {
            throw new AgentNetException("store-unavailable", $"{path} cannot be read: {wrong.Message} Restore a backup of PostgreSQL to an empty database first.", wrong);
        }
    }

    /// <summary>Adds rows at the end of the chain.</summary>
    internal async Task AppendAsync(IReadOnlyCollection<AuditRow> rows, CancellationToken cancellationToken = default, params Statement[] others)
    {
        while (await _database!.WriteAsync([.. await InsertAsync(rows, cancellationToken), .. others], cancellationToken) == 0) { }
    }

    /// <summary>Returns the statements that add rows at the end of the chain. The whole transaction has no effect if another node was faster.</summary>
    internal async Task<IEnumerable<Statement>> InsertAsync(IReadOnlyCollection<AuditRow> rows, CancellationToken cancellationToken = default) =>
        InsertAfter(await ReadAsync(db => db.GetTable<AuditRow>().OrderByDescending(row => row.Number).FirstOrDefaultAsync(cancellationToken)), rows);

    /// <summary>Does the same as <see cref="InsertAsync"/>, for a caller that knows a row which exists and is probably the last one.</summary>
    internal static IEnumerable<Statement> InsertAfter(AuditRow? last, IReadOnlyCollection<AuditRow> rows)
    {
        foreach (var row in rows)
        {
            row.Follow(last);
            last = row;
        }

        return
        [
            .. rows.Select(Insert),
            .. rows.Where(row => row.Tasks is not null)
                .Select(row => (Statement)$"INSERT INTO audit_tasks(number, content) VALUES ({row.Number}, {row.Tasks!})"),
            .. rows.Select(row => row.InsertDetails?.Invoke(row.Number)).OfType<Statement>(),
        ];
    }

    public async Task<List<AuditRecord>> FindAsync(FindAudit query, CancellationToken cancellationToken = default)
    {
        var rows = await ReadAsync(db => AuditSearch.FindAsync(db, query, cancellationToken));
        return rows.ConvertAll(row => row.ToRecord());
    }

    /// <summary>Returns the next rows in the order of the chain, with the tasks that they are about.</summary>
    internal Task<List<AuditRow>> ReadAsync(long after, int limit, CancellationToken cancellationToken) => ReadAsync(async db =>
    {
        var rows = await db.GetTable<AuditRow>().Where(row => row.Number > after).OrderBy(row => row.Number).Take(limit).ToListAsync(cancellationToken);
        var last = rows.LastOrDefault()?.Number ?? after;
        var tasks = await db.GetTable<AuditTasksRow>().Where(row => row.Number > after && row.Number <= last).ToDictionaryAsync(row => row.Number, row => row.Content, cancellationToken);
        foreach (var row in rows) row.Tasks = tasks.GetValueOrDefault(row.Number);
        return rows;
    });

    /// <summary>Returns the rows since this time that have lost the hashes of their tasks.</summary>
    internal Task<List<long>> FindWithoutTasksAsync(long since, CancellationToken cancellationToken) => ReadAsync(db => db.GetTable<AuditRow>()
        .Where(row => row.At >= since && row.TasksHash != NoHash && !db.GetTable<AuditTasksRow>().Any(tasks => tasks.Number == row.Number))
        .Select(row => row.Number).ToListAsync(cancellationToken));

    /// <summary>
    /// Returns the hashes of those of these tasks that are stored, by their numbers; an empty one if a large input or result was changed, and null if it
    /// is missing.
    /// </summary>
    internal Task<Dictionary<long, byte[]?>> HashTasksAsync(IEnumerable<long> numbers, CancellationToken cancellationToken) => ReadAsync(async db =>
    {
        var hashes = new Dictionary<long, byte[]?>();
        foreach (var some in numbers.Chunk(TasksAtOnce))
        {
            // Only the columns that the hash includes: the backup of an earlier version lacks some others.
            var tasks = db.GetTable<TaskRow>().Where(row => row.Number.In(some)).Select(row => new TaskRow
            {
                Number = row.Number, Id = row.Id, State = row.State, Capability = row.Capability, Agent = row.Agent, BatchId = row.BatchId,
                ParentId = row.ParentId, Labels = row.Labels, SubmittedAt = row.SubmittedAt, EndedAt = row.EndedAt, Info = row.Info, Tenant = row.Tenant,
            });
            foreach (var task in await tasks.ToListAsync(cancellationToken))
                hashes[task.Number] = await HashWithPayloadsAsync(db, task, cancellationToken);
        }

        return hashes;
    });

    internal Task<List<string>> FindTaskIdsAsync(IEnumerable<long> numbers, CancellationToken cancellationToken) => ReadAsync(async db =>
    {
        var ids = new List<string>();
        foreach (var some in numbers.Chunk(TasksAtOnce)) ids.AddRange(await db.GetTable<TaskRow>().Where(row => row.Number.In(some)).Select(row => row.Id).ToListAsync(cancellationToken));
        return ids;
    });

    /// <summary>Deletes the oldest rows, and records that. Returns whether there may be more.</summary>
    internal async Task<bool> DeleteExpiredAsync(DateTimeOffset before, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var oldest = await ReadAsync(db => db.GetTable<AuditRow>().OrderBy(row => row.Number).Take(CheckedAtOnce).ToListAsync(cancellationToken));
        if (oldest is [_, ..] && oldest.TrueForAll(row => row.At < before.ToUnixTimeMilliseconds()))
            oldest = await ReadAsync(db => db.GetTable<AuditRow>().OrderBy(row => row.Number).Take(DeletedAtOnce).ToListAsync(cancellationToken));

        var expired = oldest.TakeWhile(row => row.At < before.ToUnixTimeMilliseconds()).ToList();
        if (expired is not [.., var last]) return false;

        await AppendAsync(
            [AuditRow.Of(new AuditEntry(AuditRow.RowsExpired, $"{AuditHead.Of(last)}"), now)],
            cancellationToken,
            $"DELETE FROM audit WHERE number <= {last.Number}",
            $"DELETE FROM audit_tasks WHERE number <= {last.Number}");
        return expired.Count == DeletedAtOnce;
    }

    /// <summary>Records before tasks are deleted that all those expire which ended before this time. Deletes their hashes too.</summary>
    /// <param name="hasTasks">Whether there are any. A node of an earlier version may have deleted them without recording it.</param>
    internal async Task ExpireTasksAsync(long endedBefore, bool hasTasks)
    {
        // A join could begin with the oldest row of the log, which is kept longer than tasks.
        var firstKept = await ReadAsync(db => db.ReadValueAsync<long?>(
            $"SELECT number FROM audit_tasks WHERE (SELECT at FROM audit WHERE audit.number = audit_tasks.number) >= {endedBefore} ORDER BY number LIMIT 1",
            CancellationToken.None)) ?? long.MaxValue;
        if (!hasTasks && !await ReadAsync(db => db.GetTable<AuditTasksRow>().AnyAsync(row => row.Number < firstKept))) return;

        await AppendAsync(
            [AuditRow.Of(new AuditEntry(AuditRow.TasksExpired, $"{DateTimeOffset.FromUnixTimeMilliseconds(endedBefore):O}"), DateTimeOffset.UtcNow)],
            default,
            $"DELETE FROM audit_tasks WHERE number < {firstKept}");
    }

    /// <summary>Records before tasks are deleted that their conversations are forgotten.</summary>
    internal async Task ForgetTasksAsync(IEnumerable<string> ids, CancellationToken cancellationToken)
    {
        var forgotten = new AuditedTasks();
        foreach (var some in ids.Chunk(TasksAtOnce))
            forgotten.Numbers.Add(await ReadAsync(db => db.GetTable<TaskRow>().Where(row => row.Id.In(some)).Select(row => row.Number).ToListAsync(cancellationToken)));
        if (forgotten.Numbers.Count > 0) await AppendAsync([AuditRow.Of("tasks.forget", forgotten)], cancellationToken);
    }

    /// <summary>Creates the row about ended tasks, with their hashes.</summary>
    internal static AuditRow Describe(IReadOnlyList<TaskRow> tasks) => AuditRow.Of(AuditRow.TasksEnded, new AuditedTasks
    {
        FirstEndedAt = tasks.Min(task => task.EndedAt),
        Numbers = { tasks.Select(task => task.Number) },
        Hashes = UnsafeByteOperations.UnsafeWrap(HashOf(tasks)),
    });

    /// <summary>Returns the hash of each task, one after the other. It includes the columns for searching.</summary>
    private static byte[] HashOf(IReadOnlyList<TaskRow> tasks)
    {
        var (hashes, content) = (new byte[tasks.Count * SHA256.HashSizeInBytes], new ArrayBufferWriter<byte>());
        for (var index = 0; index < tasks.Count; index++)
        {
            var task = tasks[index];
            content.ResetWrittenCount();
            content.Write(task.Info);
            DefaultInterpolatedStringHandler columns =
                $"\n{task.Number}\n{task.Id}\n{task.State}\n{task.Capability}\n{task.Agent}\n{task.BatchId}\n{task.ParentId}\n{task.SubmittedAt}\n{task.EndedAt}\n{task.Tenant}\n{task.Labels}";
            Encoding.UTF8.GetBytes(columns.Text, content);
            columns.Clear();
            Sha256.Hash(content.WrittenSpan, hashes.AsSpan(index * SHA256.HashSizeInBytes));
        }

        return hashes;
    }

    private static IEnumerable<StoredPayload> PayloadsOf(TaskRow task)
    {
        try
        {
            var info = TaskInfo.Parser.ParseFrom(task.Info);
            return ((StoredPayload?[])[info.Request?.Input?.Stored, info.Result?.Stored]).OfType<StoredPayload>();
        }
        catch (InvalidProtocolBufferException)
        {
            // The hash of the task shows that it was changed.
            return [];
        }
    }

    /// <summary>Checks that the payloads of a task fit their names, which are their hashes. Sealed ones cannot be changed unnoticed.</summary>
    private static async Task<byte[]?> HashWithPayloadsAsync(DataConnection db, TaskRow task, CancellationToken cancellationToken)
    {
        foreach (var payload in PayloadsOf(task))
        {
            var content = await db.GetTable<PayloadRow>().Where(row => row.Owner == payload.Owner && row.Hash == payload.Hash).Select(row => row.Content).FirstOrDefaultAsync(cancellationToken);

            // The payload of another task may have expired with that one.
            if (content is null && payload.Owner == task.Id) return null;
            if (content is not null && !SealKey.IsSealed(content) && Convert.ToHexStringLower(SHA256.HashData(content)) != payload.Hash) return [];
        }

        return HashOf([task]);
    }

    private static Statement Insert(AuditRow row) => Statement.MustChange(
        $"""
        INSERT INTO audit(number, at, client, tenant, role, action, target, outcome, count, tasks_hash, previous, hash)
        VALUES ({row.Number}, {row.At}, {row.Client}, {row.Tenant}, {row.Role}, {row.Action}, {row.Target}, {row.Outcome}, {row.Count}, {row.TasksHash}, {row.Previous}, {row.Hash})
        ON CONFLICT DO NOTHING
        """);

    private async Task<T> ReadAsync<T>(Func<DataConnection, Task<T>> query)
    {
        await using var db = new DataConnection(_options);
        return await query(db);
    }
}
