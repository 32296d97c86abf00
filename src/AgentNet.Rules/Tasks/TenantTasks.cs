namespace AgentNet.Tasks;

/// <summary>The tasks of one tenant in a <see cref="WaitingLine"/>, the most urgent first.</summary>
/// <param name="waiting">The tasks of the whole line, by number.</param>
internal sealed class TenantTasks(string tenant, Dictionary<long, OpenTask> waiting)
{
    private const int MaxOutdated = 1_000;

    // By priority, the highest first. The queues contain numbers instead of tasks, since references would make each garbage collection visit
    // every tenant. Numbers of tasks that no longer wait remain until they come first, or until there are too many.
    private readonly SortedList<int, PriorityQueue<long, (long RootNumber, long Number)>> _levels = [];
    private int _count;

    public string Tenant => tenant;

    public int Count => _count;

    public bool IsEmpty => _count == 0;

    public OpenTask MostUrgent
    {
        get
        {
            while (true)
            {
                if (FindFirst(0) is { } first) return first;
                _levels.RemoveAt(0);
            }
        }
    }

    public OpenTask LongestWaiting => Enumerable.Range(0, _levels.Count).Select(FindFirst).OfType<OpenTask>().MinBy(task => task.Rank)!;

    public void Add(OpenTask task)
    {
        _count++;
        if (!_levels.TryGetValue(LevelOf(task), out var level)) _levels.Add(LevelOf(task), level = new());
        if (level.Count > MaxOutdated + (2 * _count))
            _levels[LevelOf(task)] = level = new(level.UnorderedItems.Where(place => waiting.ContainsKey(place.Element)).Distinct());
        level.Enqueue(task.Info.Number, (task.RootNumber, task.Info.Number));
    }

    public void Remove() => _count--;

    private OpenTask? FindFirst(int index)
    {
        var (priority, level) = (_levels.GetKeyAtIndex(index), _levels.GetValueAtIndex(index));
        while (level.TryPeek(out var number, out _))
        {
            if (waiting.TryGetValue(number, out var task) && LevelOf(task) == priority) return task;
            level.Dequeue();
        }

        return null;
    }

    // The turns of a conversation keep their order.
    private static int LevelOf(OpenTask task) => task.IsConversation ? 0 : -task.Priority;
}
