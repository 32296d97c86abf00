using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.Conversations;

/// <summary>The tasks of which the coordinator's journal has events. It can have them for longer than the table of tasks does.</summary>
internal sealed class JournalTasks
{
    private readonly Dictionary<string, KnownTask> _tasks = [];

    /// <summary>Adds a snapshot. Call this before adding the turns of the journal.</summary>
    public void Add(CoordinatorSnapshot snapshot)
    {
        foreach (var turn in snapshot.RecentTurns) Add(turn);
        foreach (var task in snapshot.OpenTasks.Concat(snapshot.UnstoredTasks.Select(unstored => unstored.Task)))
            _tasks[task.Request.Id] = new KnownTask(task.Request.Agent, task.Request.ParentId, HasEnded: task.EndedAt > 0, task.Owner);
    }

    public void Add(Turn turn)
    {
        foreach (var happened in turn.Events)
        {
            if ((happened.Submitted is { } request ? new TaskInfo { Request = request, Origin = happened.Origin } : happened.Woken?.Task) is { } task)
                _tasks[happened.TaskId] = new KnownTask(task.Request.Agent, task.Request.ParentId, HasEnded: false, task.Owner);
            else if (happened.Ended is { } ended)
                _tasks[happened.TaskId] = (_tasks.GetValueOrDefault(happened.TaskId) ?? new KnownTask(ended.AgentId, "", HasEnded: true)) with { HasEnded = true };
        }
    }

    /// <summary>Returns the ended tasks of these conversations, with all their ended sub-tasks.</summary>
    public HashSet<string> FindEnded(IEnumerable<string> conversations)
    {
        var names = conversations.ToHashSet();
        return FindEndedBelow(_tasks.Where(task => names.Contains(task.Value.Agent)).Select(task => task.Key));
    }

    /// <summary>Returns the ended tasks of a person, with all their ended sub-tasks.</summary>
    public HashSet<string> FindEndedOfPerson(string tenant, string person) =>
        FindEndedBelow(_tasks.Where(task => task.Value.Person == person && TenantId.TenantOf(task.Key) == tenant).Select(task => task.Key));

    private HashSet<string> FindEndedBelow(IEnumerable<string> roots)
    {
        var subTasks = _tasks.ToLookup(task => task.Value.ParentId, task => task.Key);
        var next = new Stack<string>(roots);
        var found = new HashSet<string>();
        while (next.TryPop(out var id))
            if (found.Add(id))
                foreach (var subTask in subTasks[id]) next.Push(subTask);
        return [.. found.Where(id => _tasks[id].HasEnded)];
    }

    private sealed record KnownTask(string Agent, string ParentId, bool HasEnded, string Person = "");
}
