using System.Runtime.CompilerServices;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>The events of tasks.</summary>
public sealed partial class TaskClient
{
    /// <summary>Returns the events of all tasks in order, from now on or after a known event. The stream never ends by itself, and any node can continue it.</summary>
    public async Task<IAsyncEnumerable<TaskEvent>> FollowAsync(EventId? after = null, CancellationToken cancellationToken = default)
    {
        if (after is { } known && !await turns.IsKeptAsync(known, cancellationToken)) throw TurnReader.EventsExpired(known.Turn);
        var events = turns.ReadEventsAsync(after ?? await turns.GetLastEventIdAsync(cancellationToken), only: null, cancellationToken);
        return Tenant.Current.Leave(events, await FindOwnIdsAsync(cancellationToken));
    }

    /// <summary>Submits a task and returns its events. To continue on any node, repeat the request with the last known event.</summary>
    public async Task<IAsyncEnumerable<TaskEvent>> RunStreamingAsync(TaskRequest task, EventId? after = null, CancellationToken cancellationToken = default)
    {
        if (after is { } last && !await turns.IsKeptAsync(last, cancellationToken)) after = null;
        var begin = after ?? await turns.GetLastEventIdAsync(cancellationToken);
        var submitted = await SubmitAsync(task, cancellationToken);
        var ended = submitted.Existing && after is null ? await FindEndAsync(submitted.Id, cancellationToken) : null;
        return FollowToEndAsync(Tenant.Current, submitted.Id, begin, ended, cancellationToken);
    }

    /// <summary>Returns the events of a task and its sub-tasks as they are stored, so they must not be passed on to a tenant or a person.</summary>
    internal async Task<IAsyncEnumerable<TaskEvent>> FollowTreeAsync(string storedId, EventId after, CancellationToken cancellationToken)
    {
        if (!await turns.IsKeptAsync(after, cancellationToken)) throw TurnReader.EventsExpired(after.Turn);
        return turns.ReadEventsAsync(after, new TaskTree(await FindTreeAsync(storedId, cancellationToken)), cancellationToken);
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

    /// <summary>Returns the turns of the coordinator, each with all events that were decided together.</summary>
    internal IAsyncEnumerable<Turn> FollowTurnsAsync(long after, CancellationToken cancellationToken) =>
        turns.FollowAsync(after, only: null, cancellationToken);
}
