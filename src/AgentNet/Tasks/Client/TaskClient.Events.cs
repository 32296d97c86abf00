using System.Runtime.CompilerServices;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Waits;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>The events of tasks.</summary>
public sealed partial class TaskClient
{
    /// <summary>Returns the events of all tasks in order, from now on or after a known event. The stream never ends by itself, and any node can continue it.</summary>
    public async Task<IAsyncEnumerable<TaskEvent>> FollowAsync(EventId? after = null, CancellationToken cancellationToken = default)
    {
        var events = turns.ReadEventsAsync(await GetPositionAsync(after, cancellationToken), only: null, cancellationToken);
        return Tenant.Current.Leave(HideResults(events), await FindOwnIdsAsync(cancellationToken));
    }

    /// <summary>Submits a task and returns its events. To continue on any node, repeat the request with the last known event.</summary>
    public async Task<IAsyncEnumerable<TaskEvent>> RunStreamingAsync(TaskRequest task, EventId? after = null, CancellationToken cancellationToken = default)
    {
        if (after is { } last) after = await turns.FindPositionAsync(last, cancellationToken);
        var begin = after ?? await turns.GetLastEventIdAsync(cancellationToken);
        var submitted = await SubmitAsync(task, cancellationToken);
        var ended = submitted.Existing && after is null ? await FindEndAsync(submitted.Id, cancellationToken) : null;
        return FollowToEndAsync(Tenant.Current, submitted.Id, begin, ended, cancellationToken);
    }

    /// <summary>Returns where a stream begins: now, or after a known event. Throws if the events after that one are no longer kept.</summary>
    internal async Task<EventId> GetPositionAsync(EventId? after, CancellationToken cancellationToken)
    {
        if (after is not { } known) return await turns.GetLastEventIdAsync(cancellationToken);
        return await turns.FindPositionAsync(known, cancellationToken) ?? throw TurnReader.EventsExpired(known.Turn);
    }

    /// <summary>Returns the events of a task and its sub-tasks that the current code may see. The task need not exist yet.</summary>
    /// <param name="after">From <see cref="GetPositionAsync"/>.</param>
    internal async Task<IAsyncEnumerable<TaskEvent>> FollowTaskAsync(string taskId, EventId after, CancellationToken cancellationToken)
    {
        var tenant = Tenant.Current;
        var ids = await FindTreeAsync(await ResolveAsync(taskId, cancellationToken), cancellationToken);

        // Another client may still submit it for this person.
        if (tenant.IsRestricted) ids = ids.Append(TenantId.Add(tenant.Name, taskId));
        return tenant.Leave(HideResults(turns.ReadEventsAsync(after, new TaskTree(ids), cancellationToken)), await FindOwnIdsAsync(cancellationToken));
    }

    /// <summary>Returns the events of a task and its sub-tasks as they are stored, so they must not be passed on to a tenant or a person.</summary>
    /// <param name="hasSubTasks">False if it is known to have had none at that event.</param>
    internal async Task<IAsyncEnumerable<TaskEvent>> FollowTreeAsync(
        string storedId, EventId after, CancellationToken cancellationToken, bool hasSubTasks = true)
    {
        after = await GetPositionAsync(after, cancellationToken);
        return turns.ReadEventsAsync(after, new TaskTree(hasSubTasks ? await FindTreeAsync(storedId, cancellationToken) : [storedId]), cancellationToken);
    }

    private async IAsyncEnumerable<TaskEvent> FollowToEndAsync(
        Tenant tenant, string taskId, EventId after, TaskEnded? ended, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (ended is not null)
        {
            yield return new TaskEvent { TaskId = taskId, Ended = ended };
            yield break;
        }

        var storedId = tenant.Enter(taskId);
        await foreach (var happened in tenant.Leave(turns.ReadEventsAsync(after, new TaskTree([storedId]), cancellationToken), [storedId]))
        {
            if (happened.TaskId != taskId) continue;

            yield return happened;
            if (happened.Ended is not null) yield break;
        }
    }

    internal SignalListeners SignalListeners => results.SignalListeners;

    internal StoreFormat Format => format;

    /// <summary>Returns the turns of the coordinator, each with the events that were decided together.</summary>
    /// <param name="storedIds">A relay leaves out the events of other tasks. Null for all tasks.</param>
    internal IAsyncEnumerable<Turn> FollowTurnsAsync(long after, IReadOnlyCollection<string>? storedIds, CancellationToken cancellationToken) =>
        turns.FollowAsync(after, storedIds is not null && turns.IsRelayed(storedIds.Count) ? new TaskTree(storedIds) : null, cancellationToken);

    /// <summary>Returns the next turn in which a conversation gets a task, or one of these tasks starts, ends, asks, sleeps or wakes.</summary>
    internal async Task<long> WaitForChangeAsync(string storedAgentId, HashSet<string> storedIds, long after, CancellationToken cancellationToken)
    {
        await using var next = turns.FollowAsync(after, new TaskTree([storedAgentId, .. storedIds]), cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await next.MoveNextAsync() && !next.Current.Events.Any(IsChange)) continue;
        return next.Current.Sequence;

        bool IsChange(TaskEvent happened) => happened.Submitted is { } request
            ? request.Agent == storedAgentId || (request.IsQuestion && storedIds.Contains(request.ParentId))
            : storedIds.Contains(happened.TaskId) && happened is { Ended: not null } or { Slept: not null } or { Woken: not null } or { Started: not null };
    }

    /// <summary>Returns the next turn in which a wanted question is asked in a tenant, or one of these questions ends.</summary>
    internal async Task<long> WaitForQuestionsAsync(
        string tenant, Func<TaskRequest, bool> isWanted, HashSet<string> storedIds, long after, CancellationToken cancellationToken)
    {
        var receiver = TaskEvent.QuestionsOf(tenant);
        await using var next = turns.FollowAsync(after, new TaskTree([receiver, .. storedIds]), cancellationToken).GetAsyncEnumerator(cancellationToken);
        while (await next.MoveNextAsync() && !next.Current.Events.Any(IsChange)) continue;
        return next.Current.Sequence;

        bool IsChange(TaskEvent happened) =>
            happened.Ended is null ? happened.Receiver == receiver && isWanted(happened.Submitted) : storedIds.Contains(happened.TaskId);
    }

    /// <summary>Returns the turns in which a conversation gets new tasks.</summary>
    internal async IAsyncEnumerable<Turn> FollowSubmissionsAsync(string storedAgentId, long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var turn in turns.FollowAsync(after, new TaskTree([storedAgentId]), cancellationToken))
            if (turn.Events.Any(happened => happened.Submitted?.Agent == storedAgentId)) yield return turn;
    }
}
