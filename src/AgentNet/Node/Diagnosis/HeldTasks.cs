using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Node.Diagnosis;

/// <summary>The held tasks of one capability.</summary>
internal sealed record HeldTasks(int Count, TaskInfo Newest)
{
    private const int MaxRead = 100;

    /// <summary>Finds the capabilities of the newest held tasks, and counts all held tasks of each.</summary>
    public static async Task<IReadOnlyList<HeldTasks>> FindAsync(TaskClient tasks, CancellationToken cancellationToken)
    {
        var newest = await tasks.FindAsync(new FindTasks { Held = true, Limit = MaxRead }, cancellationToken);
        var found = new List<HeldTasks>();
        foreach (var group in newest.GroupBy(task => task.Request.Capability))
        {
            var count = newest.Count < MaxRead ? group.Count() : await tasks.CountAsync(new FindTasks { Held = true, Capability = group.Key }, cancellationToken);
            found.Add(new HeldTasks(count, group.First()));
        }

        return found;
    }
}
