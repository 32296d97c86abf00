using System.Runtime.CompilerServices;
using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>Keeps the results of other capabilities out of the events that a narrow key gets.</summary>
public sealed partial class TaskClient
{
    private const int MaxKnownTasks = 10_000;

    /// <param name="events">With stored ids. Only the first event of a task names its capability.</param>
    private IAsyncEnumerable<TaskEvent> HideResults(IAsyncEnumerable<TaskEvent> events)
    {
        var tenant = Tenant.Current;
        return tenant.Key is { HidesResults: true } ? FilterAsync() : events;

        async IAsyncEnumerable<TaskEvent> FilterAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            Dictionary<string, bool> isReadable = [];
            await foreach (var happened in events.WithCancellation(cancellationToken))
            {
                var id = happened.TaskId;
                if (isReadable.Count >= MaxKnownTasks) isReadable.Clear();
                if (happened.Submitted is { } request) isReadable[id] = tenant.Key!.MayRead(request);

                var hasContent = happened is { Part: not null } or { Progressed: not null } or { Ended.Result: not null };
                if (hasContent && tenant.Includes(id) && !isReadable.ContainsKey(id))
                {
                    var found = await FindStoredAsync(new FindTasks { Ids = { id }, Limit = 1 }, cancellationToken);
                    isReadable[id] = found.Any(task => tenant.Key!.MayRead(task.Request));
                }

                if (!hasContent || isReadable.GetValueOrDefault(id)) yield return happened;
                else if (happened.Ended is { } ended) yield return new TaskEvent(happened) { Id = happened.Id, Ended = new TaskEnded(ended) { Result = null } };
                if (happened.Ended is not null) isReadable.Remove(id);
            }
        }
    }
}
