using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Store;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Mapping;

namespace AgentNet.Storage;

/// <summary>
/// Deletes tasks that have expired. A method that runs again finds its finished work in its sub-tasks, so these are deleted only with their parent. A task
/// also stays while another one needs it. The coordinator knows the needs of the tasks in its memory, and the table "task_needs" has those of stored tasks.
/// </summary>
public sealed partial class TaskStore
{
    private const int DeletedAtOnce = 1024;

    // Millions of tasks may be kept beyond the retention. Each cleanup checks only so many of them again, and the next one continues there.
    private const int RecheckedAtOnce = 20_000;

    // How much faster than real time tasks may expire. After a month without nodes, the expiry time catches up within three days. If a clock
    // is wrong by a month, operators have the same three days to notice.
    private const int FastestExpiry = 10;

    // Follows the stored turn while "task_needs" is complete. Earlier versions store tasks without their needs, and leave it behind.
    private const string NeedsTurn = "needs-turn";

    private long _checkedEndedBefore = long.MinValue;
    private long _recheckFromBlock;

    /// <summary>Asks the coordinator about these tasks.</summary>
    internal delegate Task<TasksInUse> FindInUse(IReadOnlySet<string> ids);

    /// <summary>
    /// Deletes tasks that ended longer ago than the retention. The time that decides this is stored, and follows the clock at a limited speed:
    /// a coordinator whose clock is wrong by a month must not delete the history.
    /// </summary>
    /// <param name="interval">The time since the last call.</param>
    public Task DeleteExpiredAsync(TimeSpan retention, DateTimeOffset now, TimeSpan interval) =>
        DeleteExpiredAsync(retention, now, interval, WithoutCoordinator);

    /// <inheritdoc cref="DeleteExpiredAsync(TimeSpan, DateTimeOffset, TimeSpan)"/>
    internal async Task DeleteExpiredAsync(TimeSpan retention, DateTimeOffset now, TimeSpan interval, FindInUse findInUse)
    {
        // Earlier versions begin in 1970 if no task has ended before their first cleanup.
        var last = await database.GetExpiryTimeAsync() is { Year: >= 2000 } stored ? stored : await FindLastEndAsync() ?? now;
        var latest = last + (FastestExpiry * interval);
        var time = now < latest ? now : latest;
        await database.WriteAsync([ExpiryTime.Save(time)]);
        await DeleteAsync(time - retention, findInUse);
    }

    /// <summary>
    /// Deletes tasks that ended before this time with their sub-tasks and payloads, in batches that do not block other queries for long. Tasks that a stored
    /// task needs are kept.
    /// </summary>
    public Task DeleteAsync(DateTimeOffset endedBefore) => DeleteAsync(endedBefore, WithoutCoordinator);

    /// <inheritdoc cref="DeleteAsync(DateTimeOffset)"/>
    internal async Task DeleteAsync(DateTimeOffset endedBefore, FindInUse findInUse)
    {
        if (!await CompleteIndexAsync()) return;

        var time = endedBefore.ToUnixTimeMilliseconds();
        var ended = await database.ReadAsync(db => TaskIndexStore.FindEndedAsync(db, time));
        var isNew = ended.ToLookup(entry => entry.Term >= TaskTerms.EndedAt(_checkedEndedBefore), entry => entry.Block);
        var rechecked = isNew[false].Where(block => block >= _recheckFromBlock).Take(RecheckedAtOnce / TaskIndexStore.BlockSize).ToList();
        var isRecorded = false;
        if (ended.Count > 0) await CompleteNeedsAsync();
        foreach (var blocks in isNew[true].Concat(rechecked).Order().Chunk(DeletedAtOnce / TaskIndexStore.BlockSize))
        {
            var rows = new List<ExpiredRow>();
            foreach (var numbers in TaskNumbers.OfBlocks(blocks)) rows.AddRange(await ReadExpiredAsync(time, numbers.Filter));
            var unused = rows.Count == 0 ? [] : await FindUnusedAsync(rows, time, findInUse);
            if (unused.Count > 0)
            {
                if (!isRecorded) await _audit.ExpireTasksAsync(time, hasTasks: true);
                isRecorded = true;
                await DeleteTreesAsync(unused, time, findInUse);
            }

            // Later cleanups return to a block until the index has lost its expired tasks.
            if (blocks.Except(rows.Except(unused).Select(row => row.Number / TaskIndexStore.BlockSize)).ToList() is [_, ..] finished)
                await WriteBetweenTurnsAsync(_ => CorrectIndexAsync(TaskNumbers.OfBlocks(finished)));
        }

        if (!isRecorded) await _audit.ExpireTasksAsync(time, hasTasks: false);
        _checkedEndedBefore = time;
        _recheckFromBlock = rechecked.Count < RecheckedAtOnce / TaskIndexStore.BlockSize ? 0 : rechecked[^1] + 1;
    }

    private async Task<DateTimeOffset?> FindLastEndAsync()
    {
        var endedAt = await database.ReadAsync(db =>
            db.GetTable<TaskRow>().Where(row => row.WakeAt == 0).OrderByDescending(row => row.Number).Select(row => row.EndedAt).FirstOrDefaultAsync());
        return endedAt == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(endedAt);
    }

    // No store has this turn, so every parent without a row counts as open.
    private static Task<TasksInUse> WithoutCoordinator(IReadOnlySet<string> ids) =>
        Task.FromResult(new TasksInUse(new HashSet<string>(), new Dictionary<string, long>(), StoredTurn: -1));

    private Task<List<ExpiredRow>> ReadExpiredAsync(long time, Func<IQueryable<TaskRow>, IQueryable<TaskRow>> filter) => database.ReadAsync(db =>
        filter(db.GetTable<TaskRow>().Where(row => row.EndedAt < time && row.WakeAt == 0))
            .Select(row => new ExpiredRow(row.Number, row.Id, row.ParentId, row.EndedAt)).ToListAsync());

    /// <summary>Returns those of these expired tasks that no task needs, and that have no parent or belong to one of its earlier rounds.</summary>
    private async Task<List<ExpiredRow>> FindUnusedAsync(IReadOnlyList<ExpiredRow> rows, long time, FindInUse findInUse)
    {
        var parents = rows.Select(row => row.ParentId).Where(id => id != "").ToHashSet();
        var inUse = await findInUse(rows.Select(row => row.Id).Concat(parents).ToHashSet());
        var rounds = new Dictionary<string, long>(inUse.InMemory);
        parents.ExceptWith(rounds.Keys);
        if (parents.Count > 0)
            foreach (var stored in await FindAsync(parents)) rounds[stored.Request.Id] = stored.RoundAfterNumber;

        // A parent that has woken since the coordinator's answer has no row either. Then a later cleanup decides.
        var areOthersGone = !parents.All(rounds.ContainsKey) && await GetStoredTurnAsync(default) == inUse.StoredTurn;
        var unused = rows.Where(row => row.ParentId == "" || (rounds.TryGetValue(row.ParentId, out var last) ? row.Number <= last : areOthersGone));
        return await RemoveNeededAsync(unused, time, inUse);
    }

    /// <summary>A task that is not in the coordinator's answer was stored before it. Its needs stay in the table when it wakes, so none is missed.</summary>
    private async Task<List<ExpiredRow>> RemoveNeededAsync(IEnumerable<ExpiredRow> rows, long time, TasksInUse inUse)
    {
        var left = rows.Where(row => !inUse.Needed.Contains(row.Id)).ToList();
        if (left.Count == 0) return left;

        // The needs of an expired task do not count, or a task that is kept would keep a whole chain of earlier ones.
        var numbers = left.ConvertAll(row => row.Number);
        var needed = await database.ReadAsync(db => db.GetTable<TaskRow>()
            .Where(row => row.Number.In(numbers) && db.GetTable<NeedRow>().Any(need => need.Needed == row.Id && (need.EndedAt == 0 || need.EndedAt >= time)))
            .Select(row => row.Number).ToListAsync());
        return [.. left.ExceptBy(needed, row => row.Number)];
    }

    /// <summary>Deletes parents first, so that no task can be continued with only a part of its sub-tasks. A later cleanup finds those that are left.</summary>
    private async Task DeleteTreesAsync(List<ExpiredRow> rows, long time, FindInUse findInUse)
    {
        if (rows.Count == 0) return;

        var (ids, numbers) = (rows.ConvertAll(row => row.Id), rows.ConvertAll(row => row.Number));
        await database.WriteAsync(
        [
            .. TaskCountStore.Subtract(ids),
            $"DELETE FROM payloads WHERE owner IN (SELECT id FROM tasks WHERE number IN ({numbers}))",
            $"DELETE FROM task_needs WHERE owner IN (SELECT id FROM tasks WHERE number IN ({numbers}))",
            $"DELETE FROM tasks WHERE number IN ({numbers})",
        ]);

        var subTasks = await ReadExpiredAsync(time, expired => expired.Where(row => row.ParentId.In(ids) && row.ParentId != ""));
        foreach (var some in subTasks.Chunk(DeletedAtOnce))
            await DeleteTreesAsync(await RemoveNeededAsync(some, time, await findInUse(some.Select(row => row.Id).ToHashSet())), time, findInUse);
    }

    /// <summary>Replaces the needs of tasks, in the transaction that stores them.</summary>
    private static IEnumerable<Statement> ReplaceNeeds(IEnumerable<TaskInfo> tasks)
    {
        var owners = tasks.Where(task => task.HasNeededTasks).ToList();
        return owners.Chunk(RowsAtOnce).Select(some => (Statement)$"DELETE FROM task_needs WHERE owner IN ({some.Select(task => task.Request.Id)})")
            .Concat(InsertNeeds(owners));
    }

    /// <summary>A task that has not completed may run again, after its sleep or as a retry.</summary>
    private static IEnumerable<Statement> InsertNeeds(IEnumerable<TaskInfo> tasks) => tasks
        .Where(task => task.State != TaskState.Completed)
        .SelectMany(task => task.NeededTasks.Distinct().Where(TaskRequestRules.IsValidId), object[] (task, needed) => [needed, task.Request.Id, task.EndedAt])
        .Chunk(RowsAtOnce)
        .Select(rows => (Statement)$"INSERT INTO task_needs(needed, owner, ended_at) VALUES {rows}");

    /// <summary>Reads the needs of all stored tasks again, if an earlier version has stored any.</summary>
    private async Task CompleteNeedsAsync()
    {
        var equalTurns = await database.ReadAsync(db => db.ReadValueAsync<long>(
            $"SELECT COUNT(*) FROM settings a JOIN settings b ON a.value = b.value WHERE a.name = {NeedsTurn} AND b.name = {StoredTurn}", default));
        if (equalTurns > 0) return;

        await database.WriteAsync([$"DELETE FROM task_needs"]);
        for (var tasks = await ReadAsync(0); tasks.Count > 0; tasks = await ReadAsync(tasks[^1].Number))
            if (InsertNeeds(tasks).ToList() is { Count: > 0 } inserts) await database.WriteAsync(inserts);

        await database.WriteAsync(
        [
            // Locks the turn, which must not change between being read and being copied.
            $"UPDATE settings SET value = value WHERE name = {StoredTurn}",
            StoredSettings.Save(NeedsTurn, ""),
            $"UPDATE settings SET value = COALESCE((SELECT value FROM settings WHERE name = {StoredTurn}), '') WHERE name = {NeedsTurn}",
        ]);

        async Task<List<TaskInfo>> ReadAsync(long after) => (await database.ReadAsync(db => db.GetTable<TaskRow>()
            .Where(row => row.State != (int)TaskState.Completed && row.Number > after).OrderBy(row => row.Number).Take(DeletedAtOnce).Select(row => row.Info)
            .ToListAsync())).ConvertAll(TaskInfo.Read);
    }

    private sealed record ExpiredRow(long Number, string Id, string ParentId, long EndedAt);

    /// <summary>A task that a stored task, the owner, needs.</summary>
    [Table("task_needs")]
    private sealed class NeedRow
    {
        [Column("needed")] public string Needed { get; init; } = "";

        /// <summary>When the owner has ended; 0 while it is open.</summary>
        [Column("ended_at")] public long EndedAt { get; init; }
    }
}
