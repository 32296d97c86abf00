using System.Data.Common;
using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;
using LinqToDB.Data;

namespace AgentNet.Tasks.Store;

/// <summary>
/// Says in which blocks of 64 task numbers a <see cref="TaskTerms">term</see> occurs, so that searches and the retention read only those blocks. Indexes
/// of the database would need several entries for each task, where similar tasks share their entries here. An entry too many costs only time.
/// </summary>
internal static class TaskIndexStore
{
    public const int BlockSize = 64;

    /// <summary>The setting that follows the stored turn. Earlier versions store tasks without their terms, and leave it behind.</summary>
    public const string TurnSetting = "index-turn";

    /// <summary>The setting with the lowest task number that the index covers, while it is being built.</summary>
    public const string StartSetting = "index-start";

    private const int EntriesAtOnce = 500;
    private const int FirstBlocksAtOnce = 16, MaxBlocksAtOnce = 4096;

    public static IEnumerable<Entry> EntriesOf(IEnumerable<TaskRow> tasks)
    {
        var entries = new HashSet<Entry>();
        foreach (var task in tasks)
            foreach (var term in TaskTerms.Of(task)) entries.Add(new Entry(term, task.Number / BlockSize));
        return entries;
    }

    public static IEnumerable<Statement> Add(IEnumerable<Entry> entries) => entries.Select(object[] (entry) => [entry.Term, entry.Block]).Chunk(EntriesAtOnce)
        .Select(some => (Statement)$"INSERT INTO task_terms(term, block) VALUES {new SqlRows(some)} ON CONFLICT DO NOTHING");

    public static IEnumerable<Statement> Remove(IEnumerable<long> blocks) =>
        blocks.Chunk(EntriesAtOnce).Select(some => (Statement)$"DELETE FROM task_terms WHERE block + 0 IN ({some})");

    public static Task<List<Entry>> ReadAsync(DataConnection db, TaskNumbers numbers) => db.ReadRowsAsync(
        $"SELECT term, block FROM task_terms WHERE block + 0 >= {numbers.Start / BlockSize} AND block + 0 < {numbers.End / BlockSize}", ReadEntry);

    /// <summary>Returns the lowest task number that the index covers: 0 if it is complete, and null if it must be built from the beginning.</summary>
    public static async Task<long?> FindStartAsync(DataConnection db, CancellationToken cancellationToken) => await db.ReadValueAsync<string?>(
        $"""
        SELECT COALESCE((SELECT value FROM settings WHERE name = {StartSetting}), '0')
        FROM settings a JOIN settings b ON a.value = b.value WHERE a.name = {TurnSetting} AND b.name = {TaskStore.StoredTurn}
        """,
        cancellationToken) is { } start ? long.Parse(start) : null;

    /// <summary>Returns the blocks with tasks that may have ended before a time, in their order, each with its last such term.</summary>
    public static Task<List<Entry>> FindEndedAsync(DataConnection db, long before) => db.ReadRowsAsync(
        $"""
        SELECT MAX(term), block FROM task_terms WHERE term >= {TaskTerms.EndedAt(0)} AND term <= {TaskTerms.EndedAt(before)}
        GROUP BY block ORDER BY block
        """,
        ReadEntry);

    /// <summary>Returns the numbers among which a search can find tasks, the highest first.</summary>
    public static async IAsyncEnumerable<TaskNumbers> FindAsync(
        DataConnection db, FindTasks query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var conditions = TaskTerms.Of(query).ToList();
        if (HasOwnIndex(query, conditions.Count) || await FindStartAsync(db, cancellationToken) != 0)
        {
            yield return TaskNumbers.All;
            yield break;
        }

        var (first, last) = await FindBoundsAsync(db, query);
        if (conditions.Count == 0 && first <= last) yield return TaskNumbers.OfBlocks(first, last);
        for (var count = FirstBlocksAtOnce; conditions.Count > 0 && first <= last; count = Math.Min(count * 4, MaxBlocksAtOnce))
        {
            var found = new List<Blocks>();
            foreach (var terms in conditions) found.Add(await FindBlocksAsync(db, terms, last, count, cancellationToken));

            // The rarest condition reaches back furthest.
            var rarest = found.MinBy(blocks => blocks.CompleteFrom)!;
            var common = rarest.Numbers.Where(block => block >= first && found.TrueForAll(blocks => blocks.MayContain(block)));
            foreach (var numbers in TaskNumbers.OfBlocks(common).Reverse()) yield return numbers;
            last = rarest.CompleteFrom - 1;
        }
    }

    /// <summary>Whether an index of the table of tasks leads to the few tasks that a search is about.</summary>
    public static bool IsNarrow(FindTasks query) =>
        query is { Ids.Count: > 0 } or { BelowIds.Count: > 0 } or { ParentId: not "" } or { BatchId: not "" } or { Held: true } or { IdPrefix: not "" }
        || (AgentId.IsConversation(query.Agent) && query.Agent[0] != '@');

    /// <summary>Whether an index of the table of tasks serves a search better than this one.</summary>
    private static bool HasOwnIndex(FindTasks query, int conditions)
    {
        var isOpen = query.States.Contains(TaskState.Pending) && query.States.All(state => state < TaskState.Completed);
        return IsNarrow(query)
            || query.Person != ""
            || (isOpen && query.Capability == OpenTask.QuestionCapability)
            || (query is { SubmittedAfter: <= 0, SubmittedBefore: <= 0 } && (conditions == 0 || (conditions == 1 && (isOpen || query.Tenant != ""))));
    }

    private static async Task<(long First, long Last)> FindBoundsAsync(DataConnection db, FindTasks query)
    {
        var last = (Math.Min(query.BeforeNumber > 0 ? query.BeforeNumber : long.MaxValue, TaskNumbers.All.End) - 1) / BlockSize;
        if (query is { SubmittedAfter: <= 0, SubmittedBefore: <= 0 }) return (0, last);

        // Numbers follow the time only while the clocks are right, so this reads all minutes of the period.
        var from = TaskTerms.SubmittedAt(query.SubmittedAfter);
        var to = TaskTerms.SubmittedAt(query.SubmittedBefore > 0 ? query.SubmittedBefore : long.MaxValue);
        var bounds = await db.ReadRowsAsync(
            $"SELECT COALESCE(MIN(block), 0), COALESCE(MAX(block), -1) FROM task_terms WHERE term >= {from} AND term <= {to}",
            row => (row.GetInt64(0), Math.Min(last, row.GetInt64(1))));
        return bounds[0];
    }

    /// <summary>Returns the highest blocks up to the last one that have any of these terms.</summary>
    private static async Task<Blocks> FindBlocksAsync(DataConnection db, long[] terms, long last, int count, CancellationToken cancellationToken)
    {
        var (blocks, completeFrom) = (new SortedSet<long>(), 0L);
        foreach (var term in terms)
        {
            var found = await (term == TaskTerms.Asleep
                ? db.ReadListAsync<long>(
                    $"SELECT number / {BlockSize} FROM tasks WHERE wake_at <> 0 AND number < {(last + 1) * BlockSize} ORDER BY number DESC LIMIT {count}",
                    cancellationToken)
                : db.ReadListAsync<long>(
                    $"SELECT block FROM task_terms WHERE term = {term} AND block <= {last} ORDER BY block DESC LIMIT {count}", cancellationToken));
            blocks.UnionWith(found);
            if (found.Count == count) completeFrom = Math.Max(completeFrom, found[^1]);
        }

        return new Blocks(blocks.GetViewBetween(completeFrom, long.MaxValue), completeFrom);
    }

    private static Entry ReadEntry(DbDataReader row) => new(row.GetInt64(0), row.GetInt64(1));

    internal readonly record struct Entry(long Term, long Block);

    /// <param name="CompleteFrom">Blocks below this one have not been read yet.</param>
    private sealed record Blocks(SortedSet<long> Numbers, long CompleteFrom)
    {
        public bool MayContain(long block) => block < CompleteFrom || Numbers.Contains(block);
    }
}
