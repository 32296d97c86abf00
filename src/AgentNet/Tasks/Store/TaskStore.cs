using System.Data.Common;
using System.Diagnostics;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage.Audit;
using AgentNet.Tasks;
using AgentNet.Tasks.Costs;
using AgentNet.Tasks.Store;
using AgentNet.Tasks.Waits;
using AgentNet.Tenants;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;

namespace AgentNet.Storage;

/// <summary>Stores ended tasks until they expire, and sleeping tasks until they wake.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class TaskStore(Database database, ILogger<TaskStore>? logger)
{
    internal const string StoredTurn = "stored-turn";

    private const int RowsAtOnce = 500;

    // As in the condition of the index tasks_tenant_questions.
    private const string QuestionsOfTenant = OpenTask.QuestionCapability + "~";

    // Much shorter than rows of the audit log are kept.
    private static readonly TimeSpan TimeToKnowAudit = TimeSpan.FromSeconds(1);

    private readonly AuditStore _audit = new(database);
    private readonly SignalTables _signals = new(database);
    private LastWrite? _lastWrite;

    public TaskStore(Database database)
        : this(database, logger: null)
    {
    }

    internal CostStore Costs { get; } = new(database);

    internal DecisionStore Decisions { get; } = new(database);

    /// <summary>Returns the last turn of the coordinator whose ended and sleeping tasks are stored.</summary>
    public long GetStoredTurn() => long.Parse(database.Read(db => db.FindSetting(StoredTurn)) ?? "0");

    /// <inheritdoc cref="GetStoredTurn"/>
    internal async Task<long> GetStoredTurnAsync(CancellationToken cancellationToken) =>
        long.Parse(await database.ReadAsync(db => db.FindSettingAsync(StoredTurn, cancellationToken)) ?? "0");

    /// <summary>Returns the highest number of a stored task, or 0.</summary>
    public long GetLastNumber() => database.Read(db => db.GetTable<TaskRow>().Max(row => (long?)row.Number)) ?? 0;

    /// <summary>Stores the tasks that ended or fell asleep up to a turn. Returns the last stored turn, since another coordinator may have been faster.</summary>
    public async Task<long> SaveAsync(IReadOnlyList<TaskInfo> tasks, long afterTurn, long turn)
    {
        await _storing.WaitAsync();
        try
        {
            return await SaveAloneAsync(tasks, afterTurn, turn);
        }
        finally
        {
            _storing.Release();
        }
    }

    private async Task<long> SaveAloneAsync(IReadOnlyList<TaskInfo> tasks, long afterTurn, long turn)
    {
        (tasks, var before, var after) = ReplaceSleepers(tasks);
        after = [.. after, .. ReplaceNeeds(tasks)];

        // Rows in the order of their keys are added at the end of the table.
        var seal = database.Seal?.Texts;
        var rows = tasks.Select(task => ToRow(seal?.Seal(task) ?? task)).ToList();
        Dictionary<string, AuditRow?> decisions = [];
        foreach (var question in tasks.Where(task => task.Request.IsQuestion)) decisions[question.Request.Id] = await Decisions.DescribeAsync(question);
        rows = [.. rows.OrderBy(row => row.Number)];
        var parts = rows.Chunk(RowsAtOnce).ToList();
        try
        {
            return await WriteAsync(rows, afterTurn, turn, [.. before, .. parts.Select(Insert), .. after], decisions);
        }
        catch (DbException refusal) when (refusal.IsRefusal())
        {
            // An invalid row must not keep the others out. The turn changes last: if the node dies before, the next coordinator stores all again.
            await WriteAsync([], afterTurn, afterTurn, before);
            foreach (var part in parts) await SaveValidAsync(part, afterTurn, decisions);
            return await WriteAsync([], afterTurn, turn, after);
        }
    }

    /// <summary>Writes rows and records that in the audit log, on condition that no other coordinator has changed the stored turn. Returns the stored turn.</summary>
    /// <param name="decisions">What the audit log gets for each question among the rows, by its id.</param>
    private async Task<long> WriteAsync(
        IReadOnlyList<TaskRow> rows, long afterTurn, long turn, IEnumerable<Statement> statements, Dictionary<string, AuditRow?>? decisions = null)
    {
        var ended = rows.Any(row => row.WakeAt != 0) ? [.. rows.Where(row => row.WakeAt == 0)] : rows;
        AuditRow[] audited = ended.Count == 0
            ? []
            : [.. ended.Select(row => decisions?.GetValueOrDefault(row.Id)).OfType<AuditRow>().OrderBy(row => row.At), AuditStore.Describe(ended)];
        statements = [.. statements, .. TaskIndexStore.Add(TaskIndexStore.EntriesOf(rows)), .. TaskCountStore.Add(rows)];

        // Under load, reading the end of the audit log takes as long as storing 50 tasks. The last write is still in the store if its turn is.
        var known = _lastWrite is { } last && last.Turn == afterTurn && Stopwatch.GetElapsedTime(last.At) < TimeToKnowAudit ? last.Audited : null;
        for (; ; known = null)
        {
            var audit = known is null ? await _audit.InsertAsync(audited) : AuditStore.InsertAfter(known, audited);
            if (await database.WriteAsync([.. ChangeTurn(afterTurn, turn), .. audit, .. statements]) > 0)
            {
                if (turn > afterTurn && audited is [.., var row]) _lastWrite = new LastWrite(turn, row, Stopwatch.GetTimestamp());
                return turn;
            }

            // If the turn is the same, another node was faster to add a row to the audit log.
            if (GetStoredTurn() is var stored && stored != afterTurn) return stored;
        }
    }

    /// <summary>Changes the stored turn, on condition that no other coordinator has done so.</summary>
    private static Statement[] ChangeTurn(long from, long to) =>
    [
        .. from == 0 ? BeginTurns() : [],
        Statement.MustChange($"UPDATE settings SET value = {to.ToString()} WHERE name = {StoredTurn} AND value = {from.ToString()}"),
        $"UPDATE settings SET value = {to.ToString()} WHERE name IN ({NeedsTurn}, {TaskIndexStore.TurnSetting}) AND value = {from.ToString()}",
    ];

    private static Statement[] BeginTurns() =>
        [$"INSERT INTO settings(name, value) VALUES ({StoredTurn}, '0'), ({TaskIndexStore.TurnSetting}, '0') ON CONFLICT DO NOTHING"];

    private static Statement Insert(TaskRow[] rows) =>
        $"""
        INSERT INTO tasks(
            number, id, state, capability, agent, batch_id, parent_id, labels, submitted_at, ended_at, info, tenant, wake_at, is_held, person, is_hidden)
        VALUES {rows.Select(object[] (row) =>
        [
            row.Number, row.Id, row.State, row.Capability, row.Agent, row.BatchId, row.ParentId, row.Labels, row.SubmittedAt, row.EndedAt, row.Info,
            row.Tenant, row.WakeAt, row.IsHeld, row.Person, row.IsHidden,
        ])}
        """;

    /// <summary>Stores the rows that the database accepts. It finds the others by halving the rows until one is left.</summary>
    private async Task SaveValidAsync(TaskRow[] rows, long turn, Dictionary<string, AuditRow?> decisions)
    {
        if (await TryReplaceAsync(rows, turn, decisions) is not { } refusal) return;

        if (rows is not [var row])
        {
            await SaveValidAsync(rows[..(rows.Length / 2)], turn, decisions);
            await SaveValidAsync(rows[(rows.Length / 2)..], turn, decisions);
            return;
        }

        // Most likely one of the search columns is invalid, so leave them out.
        var plain = new TaskRow
        {
            Id = row.Id, Number = row.Number, State = row.State, SubmittedAt = row.SubmittedAt, EndedAt = row.EndedAt, Info = row.Info, Tenant = row.Tenant,
            WakeAt = row.WakeAt, IsHeld = row.IsHeld, Person = row.Person, IsHidden = row.IsHidden,
        };
        if (await TryReplaceAsync([plain], turn, decisions) is null)
            logger?.LogError("The database refuses to index task {TaskId}: {Reason} The task is stored, but filters do not find it.", row.Id, refusal);
        else
            logger?.LogError("The database refuses task {TaskId}: {Reason} It has ended as {State} and is missing in the history.", row.Id, refusal, (TaskState)row.State);
    }

    /// <summary>Returns why the database refuses the rows, or null if it does not.</summary>
    private async Task<string?> TryReplaceAsync(TaskRow[] rows, long turn, Dictionary<string, AuditRow?> decisions)
    {
        try
        {
            // The tasks may be stored already: if the journal loses its end, they run and end again.
            var ids = rows.Select(row => row.Id);
            await WriteAsync(rows, turn, turn, [.. TaskCountStore.Subtract(ids), $"DELETE FROM tasks WHERE id IN ({ids})", Insert(rows)], decisions);
            return null;
        }
        catch (DbException refusal) when (refusal.IsRefusal())
        {
            return refusal.Message;
        }
    }

    public async Task<TaskInfo?> FindAsync(string id, CancellationToken cancellationToken = default)
    {
        if (!TaskRequestRules.IsValidId(id)) return null;

        var info = await database.ReadAsync(db => db.GetTable<TaskRow>().Where(row => row.Id == id).Select(row => row.Info).FirstOrDefaultAsync(cancellationToken));
        return info is null ? null : TaskInfo.Read(info);
    }

    /// <summary>Finds those of these tasks that have ended or sleep.</summary>
    internal async Task<List<TaskInfo>> FindAsync(IEnumerable<string> ids)
    {
        var storable = ids.Where(id => ToColumn(id) == id).Distinct().ToList();
        var infos = await database.ReadAsync(db => db.GetTable<TaskRow>().Where(row => row.Id.In(storable)).Select(row => row.Info).ToListAsync());
        return infos.ConvertAll(TaskInfo.Read);
    }

    /// <summary>Finds ended and sleeping tasks, newest first unless the query says otherwise.</summary>
    public async Task<List<TaskInfo>> FindAsync(FindTasks query, CancellationToken cancellationToken = default)
    {
        if (!CanMatch(query) || query.Limit == 0) return [];

        var infos = await database.ReadAsync(async db =>
        {
            var found = new List<byte[]>();
            await foreach (var rows in FindPartsAsync(db, query, cancellationToken))
            {
                var ordered = query.OldestFirst ? rows.OrderBy(row => row.Number) : rows.OrderByDescending(row => row.Number);
                found.AddRange(await ordered.Take(query.Limit - found.Count).Select(row => row.Info).ToListAsync(cancellationToken));
                if (found.Count >= query.Limit) break;
            }

            return found;
        });
        return infos.ConvertAll(TaskInfo.Read);
    }

    /// <summary>The ids of ended tasks that these asked for, directly or not.</summary>
    internal Task<List<string>> FindIdsBelowAsync(IEnumerable<string> ids, CancellationToken cancellationToken = default) =>
        database.ReadAsync(db => Below(db, ids).Select(row => row.Id).ToListAsync(cancellationToken));

    public Task<int> CountAsync(FindTasks query, CancellationToken cancellationToken = default) => CountAsync(query, int.MaxValue, cancellationToken);

    /// <summary>Counts the tasks that match, and stops at a maximum.</summary>
    internal Task<int> CountAsync(FindTasks query, int max, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        if (!CanMatch(query)) return 0;
        if (await TaskCountStore.FindAsync(db, query, cancellationToken) is { } known) return (int)Math.Min(known, max);

        var count = 0;
        await foreach (var rows in FindPartsAsync(db, query, cancellationToken))
        {
            count += await rows.Select(row => row.Number).Take(max - count).CountAsync(cancellationToken);
            if (count >= max) break;
        }

        return count;
    });

    /// <summary>Returns the size of the store on disk, in bytes.</summary>
    public async Task<long> GetSizeAsync(CancellationToken cancellationToken = default)
    {
        if (!database.IsPostgres)
        {
            // The latest writes are in a separate file, the write-ahead log.
            return new[] { database.Path, database.Path + "-wal" }.Select(path => new FileInfo(path)).Where(file => file.Exists).Sum(file => file.Length);
        }

        return await database.ReadAsync(db => db.ReadValueAsync<long>(
            $"SELECT COALESCE(SUM(pg_total_relation_size(to_regclass(name))), 0)::bigint FROM unnest(ARRAY[{Tables.Names}]) AS name", cancellationToken));
    }

    /// <summary>Whether the store can contain the texts of a query. PostgreSQL fails if a query contains characters that it cannot store.</summary>
    private static bool CanMatch(FindTasks query) =>
        ((string[])[query.Capability, query.Agent, query.BatchId, query.ParentId, query.Person, query.IdPrefix, .. query.Labels, .. query.Ids])
        .All(text => ToColumn(text) == text);

    /// <summary>Replaces the characters that PostgreSQL cannot store: U+0000 and unpaired surrogates.</summary>
    private static string ToColumn(string text)
    {
        if (!text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF') && !text.Contains('\0')) return text;
        return string.Concat(text.EnumerateRunes().Select(rune => rune.Value == 0 ? System.Text.Rune.ReplacementChar : rune));
    }

    /// <summary>Divides a search into parts that each read few rows, in the order of the search.</summary>
    private static async IAsyncEnumerable<IQueryable<TaskRow>> FindPartsAsync(
        DataConnection db, FindTasks query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var rows = Filter(db, query);
        if (query.BelowIds.Count > 0)
        {
            // In one statement, PostgreSQL expects a large tree, and begins with all tasks that meet the other conditions.
            var below = await Below(db, query.BelowIds).Select(row => row.Number).ToListAsync(cancellationToken);
            foreach (var some in below.Distinct().OrderBy(number => query.OldestFirst ? number : -number).Chunk(RowsAtOnce))
                yield return rows.Where(row => row.Number.In(some));
        }
        else if (query.OldestFirst)
        {
            yield return rows;
        }
        else
        {
            await foreach (var numbers in TaskIndexStore.FindAsync(db, query, cancellationToken)) yield return numbers.Filter(rows);
        }
    }

    // Some indexes contain only the rows that meet a condition. SQLite uses them only if the query has the same condition.
    internal static IQueryable<TaskRow> Filter(DataConnection db, FindTasks query)
    {
        var rows = FilterByOwner(db.GetTable<TaskRow>(), query);
        if (query.WithoutHidden) rows = rows.Where(row => row.IsHidden == 0);
        if (query.BeforeNumber > 0) rows = rows.Where(row => row.Number < query.BeforeNumber);
        if (query.AfterNumber > 0) rows = rows.Where(row => row.Number > query.AfterNumber);
        if (query.Ids.Count > 0) rows = rows.Where(row => row.Id.In(query.Ids));
        if (query.IdPrefix != "") rows = FilterByPrefix(rows, query.IdPrefix);
        if (query.States.Count > 0 && !query.States.Contains(TaskState.Completed)) rows = rows.Where(row => row.State != (int)TaskState.Completed);
        if (query.States.Count > 0 && query.States.All(state => state < TaskState.Completed)) rows = rows.Where(row => row.WakeAt != 0);
        if (query.States.Count > 0) rows = rows.Where(row => row.State.In(query.States.Select(state => (int)state)));
        if (query is { Capability: OpenTask.QuestionCapability, Tenant: not "" }) rows = rows.Where(row => row.Capability + "~" == QuestionsOfTenant);
        else if (query.Capability == OpenTask.QuestionCapability) rows = rows.Where(row => row.Capability == OpenTask.QuestionCapability);
        else if (query.Capability != "") rows = rows.Where(row => row.Capability == query.Capability);

        // "@alice" must not find "writer@bob@alice", which has one '@' more.
        var ats = query.Agent.Count(c => c == '@');
        if (query.Agent.StartsWith('@'))
            rows = rows.Where(row => row.Agent.EndsWith(query.Agent, StringComparison.Ordinal) && row.Agent.Length - row.Agent.Replace("@", "").Length == ats);
        else if (AgentId.IsConversation(query.Agent)) rows = rows.Where(row => row.Agent == query.Agent && Sql.Like(row.Agent, "%@%"));
        else if (query.Agent != "") rows = rows.Where(row => row.Agent == query.Agent || IsOfPool(row.Agent, query.Agent));
        if (query.BatchId != "") rows = rows.Where(row => row.BatchId == query.BatchId && row.BatchId != "");
        if (query.ParentId != "") rows = rows.Where(row => row.ParentId == query.ParentId && row.ParentId != "");
        if (query.SubmittedAfter > 0) rows = rows.Where(row => row.SubmittedAt >= query.SubmittedAfter);
        if (query.SubmittedBefore > 0) rows = rows.Where(row => row.SubmittedAt < query.SubmittedBefore);
        foreach (var label in query.Labels) rows = rows.Where(row => row.Labels.Contains("\n" + label + "\n", StringComparison.Ordinal));

        // With a plain condition, SQLite would prefer the index of a tenant or of all sleeping tasks.
        if (query.Held) rows = rows.Where(row => row.Number.In(db.GetTable<TaskRow>().Where(held => held.IsHeld != 0).Select(held => held.Number)));
        return rows;
    }

    /// <summary>The range lets the database use the index of ids. Ids are ASCII, and collations put a Cyrillic letter after all of that.</summary>
    private static IQueryable<TaskRow> FilterByPrefix(IQueryable<TaskRow> rows, string prefix)
    {
        var (end, length, tenant) = (prefix + '\u044f', prefix.Length, TenantId.TenantOf(prefix) + "~");
        return rows.Where(row => row.Id.Between(prefix, end)
            && row.Id.Substring(0, length) == prefix && row.ParentId.Substring(0, length) != prefix && row.Tenant + "~" == tenant);
    }

    /// <summary>SQLite would prefer the index of a tenant or a person to a narrower one, since it is in order. It cannot use it for a joined text.</summary>
    private static IQueryable<TaskRow> FilterByOwner(IQueryable<TaskRow> rows, FindTasks query)
    {
        var isNarrow = TaskIndexStore.IsNarrow(query);
        if (query.Person != "")
            rows = isNarrow ? rows.Where(row => row.Person + "~" == query.Person + "~") : rows.Where(row => row.Person == query.Person && row.Person != "");
        if (query.WithoutTenant) rows = rows.Where(row => row.Tenant + "~" == "~");
        if (query.Tenant == "") return rows;
        if (isNarrow || query.Person != "") return rows.Where(row => row.Tenant + "~" == query.Tenant + "~");

        return query.Capability == OpenTask.QuestionCapability
            ? rows.Where(row => row.Tenant == query.Tenant)
            : rows.Where(row => row.Tenant == query.Tenant && row.Tenant != "");
    }

    internal static IQueryable<TreeRow> Below(DataConnection db, IEnumerable<string> ids)
    {
        var subTasks = db.GetTable<TaskRow>().Where(row => row.ParentId != "");
        return db.GetCte<TreeRow>(
            tree => subTasks.Where(row => row.ParentId.In(ids)).Select(row => new TreeRow { Id = row.Id, Number = row.Number })
                .Concat(from row in subTasks join parent in tree on row.ParentId equals parent.Id select new TreeRow { Id = row.Id, Number = row.Number }),
            "tree");
    }

    /// <summary>Does the same as <see cref="AgentId.PoolOf"/> in SQL: "greeter-extra-1" belongs to another pool than "greeter-1" and "greeter@alice".</summary>
    [ExpressionMethod(nameof(IsOfPool))]
    private static bool IsOfPool(string agent, string pool) => AgentId.PoolOf(agent) == pool;

    private static Expression<Func<string, string, bool>> IsOfPool() => (agent, pool) =>
        agent.StartsWith(pool + "@", StringComparison.Ordinal)
        || (agent.StartsWith(pool + "-", StringComparison.Ordinal) && !agent.Substring(pool.Length + 1).Contains("-") && !agent.Contains("@"));

    private static TaskRow ToRow(TaskInfo task) => new()
    {
        Id = task.Request.Id,
        Number = task.Number,
        State = (int)task.State,
        Capability = ToColumn(task.Request.Capability),
        Agent = ToColumn(task.Attempts.Count > 0 ? task.Attempts[^1].AgentId : task.Request.Agent),
        BatchId = ToColumn(task.Request.BatchId),
        ParentId = task.Request.ParentId,
        Labels = task.Request.Labels.Count == 0 ? "" : ToColumn($"\n{string.Join('\n', task.Request.Labels)}\n"),
        SubmittedAt = task.SubmittedAt,
        EndedAt = task.EndedAt,
        Info = task.ToByteArray(),
        Tenant = TenantId.TenantOf(task.Request.Id),
        WakeAt = task.WakeTime,
        IsHeld = task.IsHeld ? 1 : 0,
        Person = ToColumn(task.Owner),
        IsHidden = task.IsHiddenFromPerson ? 1 : 0,
    };

    private sealed record LastWrite(long Turn, AuditRow Audited, long At);

    internal sealed class TreeRow
    {
        public long Number { get; init; }
        public string Id { get; init; } = "";
    }
}
