using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.Hosting;

namespace AgentNet.EntityFrameworkCore;

/// <summary>Keeps each row of a commit log as long as its task. It is no job of the leader, which may be a program without this database.</summary>
internal sealed class CommitCleaner<TContext>(IServiceProvider services, AgentNetOptions options, TimeProvider clock, ILogger<CommitRow> logger)
    : BackgroundService, ITaskEraser, ICommitCleaner
    where TContext : DbContext
{
    private const int BatchSize = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Recheck = TimeSpan.FromDays(1);

    public bool Serves(DbContext db) => db is TContext;

    /// <summary>Refuses a program whose commit log can never work.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        await using var scope = services.CreateAsyncScope();
        await using var db = await scope.CreateContextAsync<TContext>("The commit log", cancellationToken);
        CommitRow.RequireTable(db);
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await CheckAsync(cancellationToken);
        await base.StartAsync(cancellationToken);
    }

    /// <summary>Leaves the keys for another day, since they stop an attempt that was frozen meanwhile.</summary>
    public Task EraseAsync(IReadOnlyCollection<string> taskIds, CancellationToken cancellationToken) => UseRowsAsync(
        async rows =>
        {
            var checkAt = (clock.GetUtcNow() + Recheck).ToUnixTimeMilliseconds();
            foreach (var ids in taskIds.Chunk(BatchSize))
            {
                await rows.Where(row => Enumerable.Contains(ids, row.TaskId)).ExecuteUpdateAsync(
                    set => set.SetProperty(row => row.Result, (byte[]?)null).SetProperty(row => row.TaskId, "").SetProperty(row => row.CheckAt, checkAt),
                    cancellationToken);
            }
        },
        cancellationToken);

    public Task CleanAsync(CancellationToken cancellationToken) => UseRowsAsync(
        async rows =>
        {
            var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
            var due = rows.Where(row => row.CheckAt <= now);
            while (await due.OrderBy(row => row.CheckAt).Select(row => row.TaskId).Take(BatchSize).ToListAsync(cancellationToken) is { Count: > 0 } ids)
            {
                var kept = await FindTasksAsync(ids, cancellationToken);
                var gone = ids.Except(kept.Select(task => task.Request.Id)).ToArray();
                await due.Where(row => Enumerable.Contains(gone, row.TaskId)).ExecuteDeleteAsync(cancellationToken);
                foreach (var later in kept.GroupBy(task => NextCheck(task, now), task => task.Request.Id))
                {
                    var (checkAt, some) = (later.Key, later.ToArray());
                    await due.Where(row => Enumerable.Contains(some, row.TaskId))
                        .ExecuteUpdateAsync(set => set.SetProperty(row => row.CheckAt, checkAt), cancellationToken);
                }
            }
        },
        cancellationToken);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The first round shows a missing table before a task needs it.
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(10), clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            timer.Period = Interval;
            try
            {
                await CleanAsync(stoppingToken);
            }
            catch (Exception failure) when (!stoppingToken.IsCancellationRequested)
            {
                logger.LogWarning(
                    failure,
                    "The commit log of {Context} cannot be cleaned. If its table does not exist, run `dotnet ef migrations add CommitLog` and "
                    + "`dotnet ef database update`.",
                    typeof(TContext).Name);
            }
        }
    }

    /// <summary>Rounded to days after now, so that few statements serve all tasks.</summary>
    private long NextCheck(TaskInfo task, long now)
    {
        var left = task.EndedAt == 0 ? 0 : task.EndedAt + options.Tasks.Retention.TotalMilliseconds - now;
        return now + (long)(Math.Clamp(Math.Ceiling(left / Recheck.TotalMilliseconds), 1, 30) * Recheck.TotalMilliseconds);
    }

    private async Task<IReadOnlyList<TaskInfo>> FindTasksAsync(List<string> ids, CancellationToken cancellationToken)
    {
        var query = new FindTasks { Ids = { ids.Where(id => id != "").Distinct() }, Limit = BatchSize };
        using var allTenants = Tenant.UseTrusted("");
        return query.Ids.Count == 0 ? [] : await services.GetRequiredService<TaskClient>().FindAsync(query, cancellationToken);
    }

    private async Task UseRowsAsync(Func<IQueryable<CommitRow>, Task> use, CancellationToken cancellationToken)
    {
        var network = services.GetRequiredService<Database>().StoreId;
        await using var scope = services.CreateAsyncScope();
        await using var db = await scope.CreateContextAsync<TContext>("The commit log", cancellationToken);
        await use(CommitRow.In(db).Where(row => row.Network == network));
    }
}
