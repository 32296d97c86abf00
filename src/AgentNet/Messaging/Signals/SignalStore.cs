using System.Data.Common;
using AgentNet.Tasks.Waits;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>The signals of all tenants, until a task takes them or they expire.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class SignalStore
{
    private const string Content = "content";
    private const int DeletedAtOnce = 500;

    // A task that waited for a signal gets it even if all agents are busy when it expires.
    private static readonly TimeSpan TimeToTake = TimeSpan.FromDays(7);

    // Another task gets a signal if the first one, which was ended or has stopped waiting, does not take it.
    private static readonly TimeSpan TimeForFirst = TimeSpan.FromMinutes(1);

    private readonly Database _database;
    private readonly PayloadStore _payloads;
    private readonly SignalTables _tables;

    public SignalStore(Database database, PayloadStore payloads)
    {
        _database = database;
        _payloads = payloads;
        _tables = new SignalTables(database);
        _sends = new(AddAllAsync, added => added.Stored.Length);
        _looks = new(FindAllAsync);
        _takes = new(TakeAllAsync, take => take.Stored.Length);
    }

    /// <summary>Returns the number of signals that are kept for a tenant.</summary>
    /// <param name="except">The beginnings of topics that do not count.</param>
    internal Task<int> CountAsync(string tenant, IEnumerable<string> except, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = now.ToUnixTimeMilliseconds();
        return _database.ReadAsync(db =>
        {
            var kept = db.GetTable<SignalRow>().Where(row => row.Tenant == tenant && row.TakenBy == "" && row.KeptUntil > time);
            return except.Aggregate(kept, (rows, start) => rows.Where(row => row.Topic.Substring(0, start.Length) != start)).CountAsync(cancellationToken);
        });
    }

    /// <summary>Returns the signal with this id, also if a task has taken it. Returns null if it was not sent, or is deleted.</summary>
    /// <param name="isAnswer">Whether a sender learns from this that its signal is stored.</param>
    internal async Task<SignalRow?> FindSentAsync(string id, CancellationToken cancellationToken, bool isAnswer = true) => (await _database.ReadConfirmedAsync(
        db => db.ReadListAsync<SignalRow>($"SELECT * FROM signals WHERE id = {id}", cancellationToken),
        found => isAnswer && found.Count > 0,
        cancellationToken)).FirstOrDefault();

    /// <summary>Returns the kept signals of a tenant, or of all, in the order of their ids.</summary>
    internal Task<List<SignalRow>> ListAsync(string tenant, string afterId, int limit, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = now.ToUnixTimeMilliseconds();
        return _database.ReadAsync(db => db.GetTable<SignalRow>()
            .Where(row => row.TakenBy == "" && row.KeptUntil > time && (tenant == "" || row.Tenant == tenant) && string.Compare(row.Id, afterId) > 0)
            .OrderBy(row => row.Id).Take(limit).ToListAsync(cancellationToken));
    }

    /// <summary>Returns what sleeping tasks wait for, in the order of the tasks.</summary>
    /// <param name="limit">The maximum number of tasks. Each may wait for several signals.</param>
    internal Task<List<SignalWaitRow>> ListWaitsAsync(string tenant, long afterNumber, int limit, CancellationToken cancellationToken) => _database.ReadAsync(db =>
    {
        var waits = db.GetTable<SignalWaitRow>().Where(wait => wait.TaskNumber > afterNumber);
        if (tenant != "") waits = waits.Where(wait => wait.Tenant == tenant && wait.Tenant != "");
        var numbers = waits.Select(wait => wait.TaskNumber).Distinct().OrderBy(number => number).Take(limit);
        return db.GetTable<SignalWaitRow>().Where(wait => wait.TaskNumber.In(numbers)).OrderBy(wait => wait.TaskNumber).ThenBy(wait => wait.Topic).ToListAsync(cancellationToken);
    });

    /// <summary>Deletes a kept signal. Returns false if there is none.</summary>
    internal async Task<bool> DeleteAsync(string id, CancellationToken cancellationToken) => await _database.WriteAsync(
        [Statement.MustChange($"DELETE FROM signals WHERE id = {id} AND taken_by = ''"), $"DELETE FROM payloads WHERE owner = {OwnerOf(id)}"], cancellationToken) > 0;

    /// <summary>Deletes signals some time after they have expired.</summary>
    internal async Task DeleteExpiredAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = (now - TimeToTake).ToUnixTimeMilliseconds();
        while (await _database.ReadAsync(db => db.GetTable<SignalRow>().Where(row => row.KeptUntil < time).Select(row => row.Id).Take(DeletedAtOnce).ToListAsync(cancellationToken))
            is { Count: > 0 } ids)
            await _database.WriteAsync([$"DELETE FROM payloads WHERE owner IN ({ids.Select(OwnerOf)})", $"DELETE FROM signals WHERE id IN ({ids})"], cancellationToken);
    }

    /// <summary>Wakes another task for each signal that the first one has not taken in time.</summary>
    internal async Task WakeNextAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = (now - TimeForFirst).ToUnixTimeMilliseconds();

        // With a join, the database may begin with all tasks that wait.
        var numbers = await _database.ReadAsync(db => db.ReadListAsync<long>(
            $"""
            SELECT COALESCE((SELECT MIN(task_number) FROM signal_waits WHERE signal_waits.topic = kept.topic AND signal = ''), 0)
            FROM (SELECT DISTINCT topic FROM signals WHERE taken_by = '' AND for_all = 0 AND sent_at < {time}) kept
            """,
            cancellationToken));
        numbers.RemoveAll(number => number == 0);
        if (numbers.Count > 0) await _database.WriteAsync([SignalTables.Mark(numbers, now)], cancellationToken);
    }

    /// <returns>The number of changed rows. It is 0 if a condition was not met, or if one of the new rows exists.</returns>
    private async Task<int> TryWriteAsync(Statement[] statements)
    {
        try
        {
            return await _database.WriteAsync(statements);
        }
        catch (DbException error) when (error.IsDuplicate())
        {
            return 0;
        }
    }

    /// <summary>Repeats a batch that was refused as a whole, most likely because of a single request.</summary>
    private static async Task<TResult[]> OneByOneAsync<TRequest, TResult>(List<TRequest> batch, Func<List<TRequest>, Task<TResult[]>> write) =>
        Array.ConvertAll(await Task.WhenAll(batch.Select(request => write([request]))), results => results[0]);

    private static string OwnerOf(string id) => SystemNames.SignalOwnerPrefix + id;
}
