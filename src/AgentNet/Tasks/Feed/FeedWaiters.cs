using AgentNet.Messages;

namespace AgentNet.Tasks.Feed;

/// <summary>Readers that wait for the events of certain tasks. With a thousand streams open, a turn then wakes only the few that it concerns.</summary>
internal sealed class FeedWaiters
{
    private readonly Dictionary<string, HashSet<Waiter>> _byTask = [];

    public void Add(Waiter waiter)
    {
        foreach (var id in waiter.TaskIds!)
        {
            if (!_byTask.TryGetValue(id, out var waiters)) _byTask[id] = waiters = [];
            waiters.Add(waiter);
        }
    }

    /// <summary>Removes and returns the readers whose task has an event in a turn, or whose task or conversation gets a new task in it.</summary>
    public List<Waiter> Take(Turn turn) => _byTask.Count == 0 ? [] : Remove(turn.Events.SelectMany(happened =>
        Find(happened.TaskId).Concat(Find(happened.Submitted?.ParentId)).Concat(Find(happened.Receiver))));

    public List<Waiter> Take(Func<Waiter, bool> isDue) => Remove(_byTask.Values.SelectMany(waiters => waiters).Where(isDue));

    private IEnumerable<Waiter> Find(string? taskId) => taskId is not null && _byTask.TryGetValue(taskId, out var waiters) ? waiters : Array.Empty<Waiter>();

    private List<Waiter> Remove(IEnumerable<Waiter> found)
    {
        var taken = found.Distinct().ToList();
        foreach (var waiter in taken)
            foreach (var id in waiter.TaskIds!)
                if (_byTask[id].Remove(waiter) && _byTask[id].Count == 0) _byTask.Remove(id);
        return taken;
    }

    /// <param name="Until">When it gets an empty answer, as <see cref="Environment.TickCount64"/>.</param>
    /// <param name="TaskIds">Null if it waits for any turn.</param>
    public sealed record Waiter(IActorRef Recipient, long Until, long After, IReadOnlySet<string>? TaskIds);
}
