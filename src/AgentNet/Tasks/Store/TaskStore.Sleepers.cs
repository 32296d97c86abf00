using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Store;
using AgentNet.Tasks.Waits;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;

namespace AgentNet.Storage;

/// <summary>The rows of sleeping tasks.</summary>
public sealed partial class TaskStore
{
    // Further trees that are due are read the next time.
    private const int MaxTasksOfDueTrees = 20_000;

    /// <summary>Finds the sleeping tasks that the coordinator needs.</summary>
    internal Task<Sleepers> FindSleepersAsync(SleeperQuery query) => database.ReadAsync(async db =>
    {
        // These run after each signal. As expressions, they would take several times as long.
        var signalled = await (query.MaxDue > 0 ? SignalTables.FindWakingAsync(db, query.MaxDue) : SignalTables.FindWakingInMemoryAsync(db));

        // Without the lower bound, PostgreSQL expects that all ended tasks are due, and may read all sleeping ones.
        var due = await db.ReadListAsync<byte[]>(
            $"SELECT info FROM tasks WHERE wake_at <> 0 AND wake_at > 0 AND wake_at <= {query.DueAt} ORDER BY wake_at LIMIT {query.MaxDue}", default);
        if (signalled.Count > 0)
            due.AddRange(await db.ReadRowsAsync($"SELECT info FROM tasks WHERE number IN ({signalled}) AND wake_at <> 0", row => (byte[])row[0]));

        var asleep = db.GetTable<TaskRow>().Where(row => row.WakeAt != 0);
        var named = query.Ids.Count == 0 ? [] : await asleep.Where(row => row.Id.In(query.Ids)).Select(row => row.Info).ToListAsync();
        if (query.BatchIds.Count > 0)
            named.AddRange(await asleep.Where(row => row.BatchId.In(query.BatchIds) && row.BatchId != "").Take(SleeperQuery.MaxOfBatches).Select(row => row.Info).ToListAsync());
        var found = new Sleepers(due.ConvertAll(TaskInfo.Read), signalled.ToHashSet(), named.ConvertAll(TaskInfo.Read));
        return found.Due.Concat(found.Named).Any(task => task.RootNumber != 0) ? await AddTreesAsync(db, found) : found;
    });

    private static async Task<Sleepers> AddTreesAsync(DataConnection db, Sleepers found)
    {
        var known = found.Due.Concat(found.Named).DistinctBy(task => task.Number).ToDictionary(task => task.Number);
        await ReadAsync(known.Values.Select(task => task.RootNumber).Where(number => number != 0));

        var (roots, count) = (found.Named.Select(task => task.RootNumber).ToHashSet(), 0);
        foreach (var due in found.Due)
            if (count < MaxTasksOfDueTrees && roots.Add(due.RootNumber)) count += MembersOf(due.RootNumber).Count;
        await ReadAsync(roots.SelectMany(MembersOf));
        return found with { Due = [.. found.Due.Where(task => task.RootNumber == 0 || roots.Contains(task.RootNumber))], Relatives = [.. known.Values] };

        IList<long> MembersOf(long root) => known.GetValueOrDefault(root)?.TreeNumbers ?? [];

        async Task ReadAsync(IEnumerable<long> numbers)
        {
            foreach (var some in numbers.Except(known.Keys).ToList().Chunk(RowsAtOnce))
            {
                var rows = await db.ReadRowsAsync($"SELECT info FROM tasks WHERE number IN ({some}) AND wake_at <> 0", row => (byte[])row[0]);
                foreach (var task in rows.Select(TaskInfo.Read)) known.Add(task.Number, task);
            }
        }
    }

    /// <summary>
    /// Returns the tasks that get rows, and the statements before and after those. A task can fall asleep, wake and end within the same turns: then only
    /// its last state counts.
    /// </summary>
    private (IReadOnlyList<TaskInfo> Tasks, IEnumerable<Statement> Before, IEnumerable<Statement> After) ReplaceSleepers(IReadOnlyList<TaskInfo> tasks)
    {
        var numbers = tasks.Where(task => task.EndedAt == 0).Select(task => task.Number).ToHashSet();
        if (numbers.Count == 0) return (tasks, [], []);

        var newest = tasks.Reverse().DistinctBy(task => task.Number).Reverse().ToList();
        return (
            newest.FindAll(task => !task.IsInMemory),
            [
                .. TaskCountStore.Subtract(newest.Where(task => numbers.Contains(task.Number)).Select(task => task.Request.Id)),
                .. numbers.Chunk(RowsAtOnce).Select(some => (Statement)$"DELETE FROM tasks WHERE number IN ({some})"),
                .. _signals.RemoveWaits(numbers),
            ],
            _signals.AddWaits(newest.FindAll(task => task.EndedAt == 0)));
    }
}
