using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>The newest state of the sleeping tasks outside of memory: those that the store has returned, and those that it does not have yet.</summary>
internal sealed class KnownSleepers(TaskQueue tasks, UnstoredTasks unstored, Sleepers found)
{
    private readonly Dictionary<long, TaskInfo> _unstored =
        tasks.JustSlept.Reverse().Concat(unstored.All.Where(task => task.EndedAt == 0)).DistinctBy(task => task.Number).ToDictionary(task => task.Number);

    private readonly Dictionary<long, TaskInfo> _stored =
        found.Due.Concat(found.Named).Concat(found.Relatives).DistinctBy(task => task.Number).ToDictionary(task => task.Number);

    public IEnumerable<TaskInfo> Unstored => _unstored.Values;

    /// <summary>Whether a task from the store still sleeps as it is stored.</summary>
    public bool IsCurrent(TaskInfo stored) => IsAsleep(stored) && !_unstored.ContainsKey(stored.Number);

    /// <summary>Returns a task with all others of its tree, or nothing if it is in memory or has ended.</summary>
    public List<TaskInfo> FindTree(TaskInfo member)
    {
        if (Find(member.Number) is not { } task) return [];
        if (Find(task.RootNumber) is not { } root) return [task];

        return [.. root.TreeNumbers.Prepend(root.Number).Select(Find).OfType<TaskInfo>()];
    }

    private TaskInfo? Find(long number) =>
        (_unstored.GetValueOrDefault(number) ?? _stored.GetValueOrDefault(number)) is { } task && IsAsleep(task) ? task : null;

    private bool IsAsleep(TaskInfo task) => tasks.IsElsewhere(task.Request.Id) && unstored.Find(task.Request.Id) is not { EndedAt: > 0 };
}
