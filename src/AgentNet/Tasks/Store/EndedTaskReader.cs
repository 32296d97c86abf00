using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tasks;

/// <summary>Finds ended tasks by their ids. Requests that arrive while the store answers share the next query, since each query costs more than its ids.</summary>
internal sealed class EndedTaskReader(TaskStore store)
{
    // Larger requests have a query of their own, for which the others do not wait.
    private const int MaxShared = 1000;

    private readonly Lock _lock = new();
    private List<string> _ids = [];
    private Task _current = Task.CompletedTask;
    private Task<ILookup<string, TaskInfo>>? _next;

    public async Task<IEnumerable<EndedTask>> FindAsync(IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        if (ids.Count > MaxShared) return (await store.FindAsync(ids).WaitAsync(cancellationToken)).Select(EndedTask.Of);

        Task<ILookup<string, TaskInfo>> found;
        lock (_lock)
        {
            _ids.AddRange(ids);
            found = _next ??= FindAfterAsync(_current);
        }

        var tasks = await found.WaitAsync(cancellationToken);
        return ids.Distinct().SelectMany(id => tasks[id]).Select(EndedTask.Of);
    }

    private async Task<ILookup<string, TaskInfo>> FindAfterAsync(Task previous)
    {
        // Begins outside of the lock, and lets those join who ask at the same moment.
        await Task.Yield();
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<string> ids;
        lock (_lock) (ids, _ids, _current, _next) = (_ids, [], _next!, null);
        return (await store.FindAsync(ids)).ToLookup(task => task.Request.Id);
    }
}
