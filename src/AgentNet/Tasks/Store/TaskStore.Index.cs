using AgentNet.Tasks.Store;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>Builds the <see cref="TaskIndexStore"/> for tasks that an earlier version has stored, and removes deleted tasks from it.</summary>
public sealed partial class TaskStore
{
    // The entries of a block are replaced only if no task was stored since the block was read. Under load, that would never succeed without this lock.
    private readonly SemaphoreSlim _storing = new(1);

    /// <summary>Builds what the index lacks, span by span from the newest task. Returns false if another coordinator is storing tasks.</summary>
    internal async Task<bool> CompleteIndexAsync()
    {
        if (await FindStartAsync() == 0) return true;

        logger?.LogInformation("Indexing the stored tasks. Until that is done, searches are slow and no task expires.");
        while (await FindStartAsync() is not 0 and var start)
        {
            var isWritten = await WriteBetweenTurnsAsync(async turn => start is { } end
                ? await IndexLastSpanAsync(end)
                : [StoredSettings.Save(TaskIndexStore.TurnSetting, $"{turn}"), StoredSettings.Save(TaskIndexStore.StartSetting, $"{TaskNumbers.All.End}")]);
            if (!isWritten) return false;
        }

        logger?.LogInformation("All stored tasks are indexed.");
        return true;

        Task<long?> FindStartAsync() => database.ReadAsync(db => TaskIndexStore.FindStartAsync(db, CancellationToken.None));
    }

    /// <summary>Indexes the last span with tasks before a number, and the empty ones after it.</summary>
    private async Task<List<Statement>> IndexLastSpanAsync(long end)
    {
        var last = await database.ReadAsync(db => db.ReadValueAsync<long>($"SELECT COALESCE(MAX(number), 0) FROM tasks WHERE number < {end}", default));
        var numbers = new TaskNumbers(last / TaskCountStore.SpanSize * TaskCountStore.SpanSize, end);
        var start = StoredSettings.Save(TaskIndexStore.StartSetting, $"{numbers.Start}");
        return [.. await CorrectIndexAsync([numbers]), .. TaskCountStore.Rebuild(numbers), start];
    }

    /// <summary>Returns the statements that replace the entries of blocks which do not fit their tasks.</summary>
    private Task<List<Statement>> CorrectIndexAsync(IEnumerable<TaskNumbers> ranges) => database.ReadAsync<List<Statement>>(async db =>
    {
        var searched = db.GetTable<TaskRow>().Select(row => new TaskRow
        {
            Number = row.Number, State = row.State, Capability = row.Capability, Agent = row.Agent, Labels = row.Labels, Tenant = row.Tenant,
            SubmittedAt = row.SubmittedAt, EndedAt = row.EndedAt, WakeAt = row.WakeAt,
        });
        var (needed, differing) = (new List<TaskIndexStore.Entry>(), new HashSet<TaskIndexStore.Entry>());
        foreach (var numbers in ranges)
        {
            needed.AddRange(TaskIndexStore.EntriesOf(await numbers.Filter(searched).ToListAsync()));
            differing.UnionWith(await TaskIndexStore.ReadAsync(db, numbers));
        }

        differing.SymmetricExceptWith(needed);
        var blocks = differing.Select(entry => entry.Block).ToHashSet();
        return [.. TaskIndexStore.Remove(blocks), .. TaskIndexStore.Add(needed.Where(entry => blocks.Contains(entry.Block)))];
    });

    /// <summary>Writes statements that depend on the stored tasks. Returns false if another coordinator has stored tasks meanwhile.</summary>
    private async Task<bool> WriteBetweenTurnsAsync(Func<long, Task<List<Statement>>> prepare)
    {
        await _storing.WaitAsync();
        try
        {
            var turn = await GetStoredTurnAsync(CancellationToken.None);
            return await prepare(turn) is not [_, ..] statements || await database.WriteAsync([.. ChangeTurn(turn, turn), .. statements]) > 0;
        }
        finally
        {
            _storing.Release();
        }
    }
}
