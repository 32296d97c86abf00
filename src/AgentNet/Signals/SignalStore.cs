using AgentNet.Tasks;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>The signals of all tenants, until a task takes them or they expire.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SignalStore(Database database, PayloadStore payloads)
{
    private const string Content = "content";
    private const int DeletedAtOnce = 500;

    // A task that waited for a signal gets it even if all agents are busy when it expires.
    private static readonly TimeSpan TimeToTake = TimeSpan.FromDays(7);

    // Another task gets a signal if the first one, which was ended or has stopped waiting, does not take it.
    private static readonly TimeSpan TimeForFirst = TimeSpan.FromMinutes(1);

    private readonly SignalTables _tables = new(database);

    /// <summary>Stores a signal, and marks the tasks that get it. If its id exists already, nothing changes, and the earlier signal is returned.</summary>
    internal async Task<(SignalRow Signal, bool IsNew)> AddAsync(SignalRow signal, byte[] content, CancellationToken cancellationToken)
    {
        var changed = await database.WriteAsync(
        [
            Statement.MustChange($"""
                INSERT INTO signals(id, tenant, topic, fingerprint, for_all, sent_at, kept_until, wakes, taken_by)
                VALUES ({signal.Id}, {signal.Tenant}, {signal.Topic}, {signal.Fingerprint}, {signal.ForAll}, {signal.SentAt}, {signal.KeptUntil}, 0, '')
                ON CONFLICT DO NOTHING
                """),
            payloads.Insert(OwnerOf(signal.Id), Content, content),
            .. _tables.Mark(signal),

            // SQLite uses the index only with its own condition.
            $"UPDATE signals SET wakes = (SELECT COUNT(*) FROM signal_waits WHERE signal = {signal.Id} AND signal <> '') WHERE id = {signal.Id}",
        ], cancellationToken);
        return (await FindSentAsync(signal.Id, cancellationToken) ?? signal, changed > 0);
    }

    /// <summary>Returns the oldest signal that a task can take, with its content, or null.</summary>
    /// <param name="since">The time at which the task began to wait.</param>
    internal async Task<(SignalRow Signal, byte[] Content)?> FindAsync(string topic, string taskId, DateTimeOffset since, CancellationToken cancellationToken)
    {
        if (await PeekAsync(topic, taskId, since, cancellationToken) is not { } signal) return null;

        // Another task may take it at this moment.
        var content = await payloads.FindAsync(OwnerOf(signal.Id), Content, cancellationToken);
        return content is null ? await FindAsync(topic, taskId, since, cancellationToken) : (signal, content);
    }

    /// <summary>Does the same as <see cref="FindAsync"/>, without the content.</summary>
    internal async Task<SignalRow?> PeekAsync(string topic, string taskId, DateTimeOffset since, CancellationToken cancellationToken)
    {
        var found = await database.ReadAsync(db => db.ReadListAsync<SignalRow>(
            $"""
            SELECT * FROM signals
            WHERE topic = {topic} AND taken_by = '' AND kept_until > {since.ToUnixTimeMilliseconds()}
                AND NOT EXISTS (SELECT 1 FROM payloads WHERE owner = {taskId} AND hash = 'signal ' || signals.id)
            ORDER BY sent_at, id LIMIT 1
            """,
            cancellationToken));
        return found.FirstOrDefault();
    }

    /// <summary>Gives a signal to a task, and stores it as a step of the task, so that all attempts get the same one.</summary>
    /// <returns>False if another task was faster, or another attempt of this task.</returns>
    internal async Task<bool> TryTakeAsync(SignalRow signal, string taskId, string step, byte[] content, CancellationToken cancellationToken)
    {
        Statement take = signal.ForAll > 0
            ? payloads.Insert(taskId, OwnerOf(signal.Id), [])
            : $"UPDATE signals SET taken_by = {taskId} WHERE id = {signal.Id} AND taken_by = ''";
        Statement[] delete = signal.ForAll > 0 ? [] : [$"DELETE FROM payloads WHERE owner = {OwnerOf(signal.Id)}"];
        return await database.WriteAsync(
            [Statement.MustChange(take), Statement.MustChange(payloads.Insert(taskId, step, content)), .. delete], cancellationToken) > 0;
    }

    /// <summary>Returns what a wait of a task has ended with, or null while it has not.</summary>
    internal Task<byte[]?> FindOutcomeAsync(string taskId, string step, CancellationToken cancellationToken) => payloads.FindAsync(taskId, step, cancellationToken);

    /// <summary>Ends a wait without a signal, unless another attempt has ended it already.</summary>
    internal Task GiveUpAsync(string taskId, string step, CancellationToken cancellationToken) => payloads.AddAsync(taskId, step, "null"u8.ToArray(), cancellationToken);

    /// <summary>Returns the number of signals that are kept for a tenant.</summary>
    /// <param name="except">The beginnings of topics that do not count.</param>
    internal Task<int> CountAsync(string tenant, IEnumerable<string> except, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = now.ToUnixTimeMilliseconds();
        return database.ReadAsync(db =>
        {
            var kept = db.GetTable<SignalRow>().Where(row => row.Tenant == tenant && row.TakenBy == "" && row.KeptUntil > time);
            return except.Aggregate(kept, (rows, start) => rows.Where(row => row.Topic.Substring(0, start.Length) != start)).CountAsync(cancellationToken);
        });
    }

    /// <summary>Returns the signal with this id, also if a task has taken it. Returns null if it was not sent, or is deleted.</summary>
    internal async Task<SignalRow?> FindSentAsync(string id, CancellationToken cancellationToken) =>
        (await database.ReadAsync(db => db.ReadListAsync<SignalRow>($"SELECT * FROM signals WHERE id = {id}", cancellationToken))).FirstOrDefault();

    /// <summary>Returns the kept signals of a tenant, or of all, in the order of their ids.</summary>
    internal Task<List<SignalRow>> ListAsync(string tenant, string afterId, int limit, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = now.ToUnixTimeMilliseconds();
        return database.ReadAsync(db => db.GetTable<SignalRow>()
            .Where(row => row.TakenBy == "" && row.KeptUntil > time && (tenant == "" || row.Tenant == tenant) && string.Compare(row.Id, afterId) > 0)
            .OrderBy(row => row.Id).Take(limit).ToListAsync(cancellationToken));
    }

    /// <summary>Returns what sleeping tasks wait for, in the order of the tasks.</summary>
    /// <param name="limit">The maximum number of tasks. Each may wait for several signals.</param>
    internal Task<List<SignalWaitRow>> ListWaitsAsync(string tenant, long afterNumber, int limit, CancellationToken cancellationToken) => database.ReadAsync(db =>
    {
        var waits = db.GetTable<SignalWaitRow>().Where(wait => wait.TaskNumber > afterNumber);
        if (tenant != "") waits = waits.Where(wait => wait.Tenant == tenant);
        var numbers = waits.Select(wait => wait.TaskNumber).Distinct().OrderBy(number => number).Take(limit);
        return db.GetTable<SignalWaitRow>().Where(wait => wait.TaskNumber.In(numbers)).OrderBy(wait => wait.TaskNumber).ThenBy(wait => wait.Topic).ToListAsync(cancellationToken);
    });

    /// <summary>Deletes a kept signal. Returns false if there is none.</summary>
    internal async Task<bool> DeleteAsync(string id, CancellationToken cancellationToken) => await database.WriteAsync(
        [Statement.MustChange($"DELETE FROM signals WHERE id = {id} AND taken_by = ''"), $"DELETE FROM payloads WHERE owner = {OwnerOf(id)}"], cancellationToken) > 0;

    /// <summary>Deletes signals some time after they have expired.</summary>
    internal async Task DeleteExpiredAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = (now - TimeToTake).ToUnixTimeMilliseconds();
        while (await database.ReadAsync(db => db.GetTable<SignalRow>().Where(row => row.KeptUntil < time).Select(row => row.Id).Take(DeletedAtOnce).ToListAsync(cancellationToken))
            is { Count: > 0 } ids)
            await database.WriteAsync([$"DELETE FROM payloads WHERE owner IN ({ids.Select(OwnerOf)})", $"DELETE FROM signals WHERE id IN ({ids})"], cancellationToken);
    }

    /// <summary>Wakes another task for each signal that the first one has not taken in time.</summary>
    internal async Task WakeNextAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var time = (now - TimeForFirst).ToUnixTimeMilliseconds();
        var numbers = await database.ReadAsync(db =>
            (from signal in db.GetTable<SignalRow>()
             where signal.TakenBy == "" && signal.ForAll == 0 && signal.SentAt < time
             join wait in db.GetTable<SignalWaitRow>() on signal.Topic equals wait.Topic
             where wait.Signal == ""
             group wait by wait.Topic into waits
             select waits.Min(wait => wait.TaskNumber)).ToListAsync(cancellationToken));
        if (numbers.Count > 0) await database.WriteAsync([SignalTables.Mark(numbers, now)], cancellationToken);
    }

    private static string OwnerOf(string id) => SystemNames.SignalOwnerPrefix + id;
}
