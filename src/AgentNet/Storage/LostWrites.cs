using System.Data.Common;
using System.Globalization;
using AgentNet.Messages;
using LinqToDB.Data;

namespace AgentNet.Storage;

/// <summary>
/// Notices that PostgreSQL has lost writes that it had confirmed, as a failover to an asynchronous standby does. A second after its writes, a node updates
/// a mark of its own. A standby gets all writes in their order, so it has them if it has the mark.
/// </summary>
internal sealed class LostWrites(Database database, TimeProvider clock, ILogger<LostWrites> log) : BackgroundService
{
    public const string MarkPrefix = "write-mark ";

    private const string Setting = "lost-writes";

    private static readonly TimeSpan MarkInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IdleMarkInterval = TimeSpan.FromHours(6);
    private static readonly TimeSpan MarkRetention = TimeSpan.FromDays(2);

    private readonly string _name = $"{MarkPrefix}{Guid.NewGuid():n}";
    private DateTimeOffset? _markedAt;

    /// <summary>Records a loss for the findings of all nodes.</summary>
    public static Statement Record(DateTimeOffset now) => StoredSettings.Save(Setting, Write(now));

    /// <summary>Whether work has failed for want of a task or a payload, and the server has changed since it began.</summary>
    public static bool MayHaveCaused(Exception failure, CancellationToken serverChanged) =>
        serverChanged.IsCancellationRequested && Problem.Of(failure).Code is "unknown-task" or "payload-missing";

    /// <summary>Returns when a node last noticed a loss, or null.</summary>
    public static async Task<DateTimeOffset?> FindLastAsync(DataConnection db, CancellationToken cancellationToken) =>
        await db.FindSettingAsync(Setting, cancellationToken) is { } time
            ? DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(time, CultureInfo.InvariantCulture))
            : null;

    /// <summary>Updates the mark, and reports a loss if the store lacks the last one.</summary>
    internal async Task MarkAsync(CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        if (_markedAt is not { } last)
        {
            // Running nodes renew their marks much sooner.
            Statement deleteOld = $"DELETE FROM settings WHERE name LIKE {MarkPrefix + "%"} AND value < {Write(now - MarkRetention)}";
            await database.WriteAsync([deleteOld, StoredSettings.Save(_name, Write(now))], cancellationToken);
            _markedAt = now;
            return;
        }

        // The mark must grow even if the clock is set back. It is ahead in the store if the answer to the last update was lost.
        var next = now > last ? now : last.AddMilliseconds(1);
        if (await database.WriteAsync([$"UPDATE settings SET value = {Write(next)} WHERE name = {_name} AND value >= {Write(last)}"], cancellationToken) == 0)
        {
            log.LogError(
                "The database has lost writes that it had confirmed, up to {Time:u} or later. The cluster continues with what is left. "
                + "Send the tasks and signals of that time again, with the same ids. A synchronous standby prevents this.",
                last);
            await database.WriteAsync([Record(now), StoredSettings.Save(_name, Write(next))], cancellationToken);
        }

        _markedAt = next;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!database.IsPostgres) return;

        var (marked, server) = (0L, database.ServerChanged);
        using var timer = new PeriodicTimer(MarkInterval);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var (writes, current) = (database.PostgresWrites, database.ServerChanged);
            var isDue = writes != marked || (_markedAt is { } last && (current != server || clock.GetUtcNow() - last > IdleMarkInterval));
            if (!isDue) continue;

            try
            {
                await MarkAsync(stoppingToken);

                // The mark is a write too.
                (marked, server) = (writes + 1, current);
            }
            catch (DbException)
            {
                // The database health check reports this. The next round tries again.
            }
        }
    }

    // Equal lengths let the database compare times as texts.
    private static string Write(DateTimeOffset time) => time.ToUnixTimeMilliseconds().ToString("d15", CultureInfo.InvariantCulture);
}
