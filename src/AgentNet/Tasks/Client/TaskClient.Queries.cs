using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>Finds tasks: the open ones at the coordinator, and the others in the store.</summary>
public sealed partial class TaskClient
{
    private const int MaxCounts = 10;

    private static readonly TimeSpan RecountDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns an open or ended task with all its details.</summary>
    public async Task<TaskInfo> GetAsync(string taskId, CancellationToken cancellationToken = default)
    {
        // Most tasks of a person have an id of their own, which needs no search.
        var tenant = Tenant.Current;
        if (tenant.IsRestricted && taskId != "" && await FindOpenAsync(tenant.EnterNew(taskId)) is { } own && tenant.Sees(own.Request, own.Origin))
            return tenant.Leave(own);

        // A sleeping task can wake between both questions.
        var id = await ResolveAsync(taskId, cancellationToken);
        return (await FindOpenAsync(id) ?? await store.FindAsync(id, cancellationToken) ?? await FindOpenAsync(id)) is { } found
            && tenant.Sees(found.Request, found.Origin)
            ? tenant.Leave(found)
            : throw new AgentNetException("unknown-task", $"There is no task '{taskId}'. Ended tasks are deleted after a while. `agentnet tasks` lists those that exist.");

        async Task<TaskInfo?> FindOpenAsync(string storedId) =>
            (await AskAsync<TasksFound>(new FindTasks { Ids = { storedId }, Limit = 1 }, cancellationToken)).Tasks.FirstOrDefault();
    }

    /// <summary>Finds open and ended tasks, newest first unless the query says otherwise.</summary>
    public async Task<IReadOnlyList<TaskInfo>> FindAsync(FindTasks query, CancellationToken cancellationToken = default) =>
        [.. (await FindStoredAsync(await EnterAsync(query, cancellationToken), cancellationToken)).Select(Tenant.Current.Leave)];

    /// <summary>Finds tasks by their stored ids, and returns them as they are stored.</summary>
    private async Task<IEnumerable<TaskInfo>> FindStoredAsync(FindTasks query, CancellationToken cancellationToken)
    {
        // The coordinator is asked first, so that no task is missed if it ends meanwhile. Such a task can be in both answers.
        var outdated = new HashSet<long>();
        var open = await FindOpenAsync(query, cancellationToken, outdated);

        // A coordinator of an earlier release ignores the prefix.
        if (query.IdPrefix != "") open.RemoveAll(task => !query.Fits(task));

        // An ended task can be a sub-task of an open one.
        if (query.BelowIds.Count > 0) query = new FindTasks(query) { BelowIds = { open.Select(task => task.Request.Id) } };
        // The coordinator's copy of a sleeping task is newer than the one in the store.
        var stored = await store.FindAsync(query, cancellationToken);

        // A page that has lost rows would be taken for the last one.
        if (stored.Count == query.Limit && stored.Exists(task => outdated.Contains(task.Number)))
            stored = await store.FindAsync(new FindTasks(query) { Limit = query.Limit + outdated.Count }, cancellationToken);
        var current = stored.Where(task => task.EndedAt > 0).Concat(open).Concat(stored.Where(task => !outdated.Contains(task.Number)));
        return query.TakePage(current.DistinctBy(task => task.Request.Id));
    }

    /// <summary>Returns the ids of a task and of its sub-tasks at any depth.</summary>
    public async Task<TaskTree> GetTreeAsync(string taskId, CancellationToken cancellationToken = default)
    {
        var (tenant, id) = (Tenant.Current, Tenant.Current.Enter(taskId));
        if (tenant.IsRestricted)
        {
            var below = await FindAsync(new FindTasks { BelowIds = { taskId }, Limit = int.MaxValue }, cancellationToken);
            return new TaskTree([tenant.LeaveId(id), .. below.Select(task => task.Request.Id)]);
        }

        return new TaskTree((await FindTreeAsync(id, cancellationToken)).Select(tenant.Leave));
    }

    private async Task<IEnumerable<string>> FindTreeAsync(string storedId, CancellationToken cancellationToken)
    {
        var open = await FindOpenAsync(new FindTasks { BelowIds = { storedId }, Limit = int.MaxValue }, cancellationToken);
        List<string> known = [storedId, .. open.Select(task => task.Request.Id)];
        return known.Concat(await store.FindIdsBelowAsync(known, cancellationToken));
    }

    /// <summary>Finds open tasks, with several requests if one answer would be too large.</summary>
    /// <param name="outdated">Gets the numbers of tasks that the store may still list as sleeping.</param>
    private async Task<List<TaskInfo>> FindOpenAsync(FindTasks query, CancellationToken cancellationToken, HashSet<long>? outdated = null)
    {
        var (found, next) = (new List<TaskInfo>(), query);
        while (true)
        {
            var answer = await AskAsync<TasksFound>(next, cancellationToken);
            if ((query.OldestFirst || query.AfterNumber > 0) && !answer.KnowsOrder)
            {
                var all = new FindTasks(query) { OldestFirst = false, AfterNumber = 0, Limit = int.MaxValue };
                return [.. (await FindOpenAsync(all, cancellationToken, outdated)).Where(query.Fits)];
            }

            found.AddRange(answer.Tasks);
            outdated?.UnionWith(answer.OutdatedNumbers);
            if (!answer.IsCut) return found;

            next = new FindTasks(query) { Limit = query.Limit - found.Count };
            if (query.OldestFirst) next.AfterNumber = answer.Tasks[^1].Number;
            else next.BeforeNumber = answer.Tasks[^1].Number;
        }
    }

    /// <summary>Returns the number of tasks that match, on all pages. While many tasks end, some of them may be counted twice.</summary>
    public Task<int> CountAsync(FindTasks query, CancellationToken cancellationToken = default) => CountAsync(query, int.MaxValue, cancellationToken);

    /// <summary>Counts the tasks that match, and stops at a maximum.</summary>
    internal async Task<int> CountAsync(FindTasks query, int max, CancellationToken cancellationToken)
    {
        var all = new FindTasks(await EnterAsync(query, cancellationToken)) { BeforeNumber = 0, Limit = 0 };

        for (var tries = 1; ; tries++)
        {
            var open = await AskAsync<TasksFound>(all, cancellationToken);
            var stored = await store.CountAsync(all, max, cancellationToken);

            // Tasks that were stored a moment ago are in both answers.
            if (!open.HasStoredTurn || tries == MaxCounts || open.StoredTurn == await store.GetStoredTurnAsync(cancellationToken))
                return Math.Min(open.Count + stored, max);
            await Task.Delay(RecountDelay, cancellationToken);
        }
    }
}
