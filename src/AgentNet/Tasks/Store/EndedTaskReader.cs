using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tasks.Store;

/// <summary>Finds ended tasks by their ids. Requests share a query, since each query costs more than its ids.</summary>
internal sealed class EndedTaskReader(TaskStore store)
{
    // Larger requests have a query of their own, for which the others do not wait.
    private const int MaxShared = 1000;

    private readonly Batcher<IReadOnlyCollection<string>, ILookup<string, TaskInfo>> _reads = new(requests => FindAllAsync(store, requests))
    {
        BatchSize = int.MaxValue,
    };

    public async Task<IEnumerable<EndedTask>> FindAsync(IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        if (ids.Count > MaxShared) return (await store.FindAsync(ids).WaitAsync(cancellationToken)).Select(EndedTask.Of);

        var tasks = await _reads.SendAsync(ids, cancellationToken);
        return ids.Distinct().SelectMany(id => tasks[id]).Select(EndedTask.Of);
    }

    private static async Task<ILookup<string, TaskInfo>[]> FindAllAsync(TaskStore store, List<IReadOnlyCollection<string>> requests)
    {
        var found = await store.FindAsync(requests.SelectMany(ids => ids));
        return [.. Enumerable.Repeat(found.ToLookup(task => task.Request.Id), requests.Count)];
    }
}
