using AgentNet.Messages;
using AgentNet.Tenants;

namespace AgentNet.AI.Conversations;

/// <summary>
/// The tasks of which parts of the coordinator's journal have events. It can have them for longer than the table of tasks does. Parts can be added in
/// any order.
/// </summary>
internal sealed class JournalTasks
{
    private readonly Dictionary<string, KnownTask> _tasks = [];

    public void Add(long turn, CoordinatorSnapshot snapshot)
    {
        foreach (var recent in snapshot.RecentTurns) Add(recent);
        foreach (var task in snapshot.OpenTasks.Concat(snapshot.UnstoredTasks.Select(unstored => unstored.Task))) Add(EventId.EndOf(turn), task);
    }

    public void Add(Turn turn)
    {
        foreach (var (index, happened) in turn.Events.Index())
        {
            var at = new EventId(turn.Sequence, index);
            if ((happened.Submitted is { } request ? new TaskInfo { Request = request, Origin = happened.Origin } : happened.Woken?.Task) is { } task)
            {
                Add(at, task);
            }
            else if (happened.Ended is { } ended)
            {
                var known = Of(happened.TaskId);
                known.End(at);
                if (known.DescribedAt == default) known.Agent = ended.AgentId;
            }
        }
    }

    /// <summary>Whether the newest task with this id has ended.</summary>
    public bool HasEnded(string id) => _tasks[id].EndedAt.CompareTo(_tasks[id].DescribedAt) >= 0;

    /// <summary>Returns the tasks of these conversations, with all their sub-tasks.</summary>
    public HashSet<string> FindOf(IEnumerable<string> conversations)
    {
        var names = conversations.ToHashSet();
        return AddSubTasks(_tasks.Where(task => names.Contains(task.Value.Agent)).Select(task => task.Key));
    }

    /// <summary>Returns the tasks of a person, with all their sub-tasks.</summary>
    public HashSet<string> FindOfPerson(string tenant, string person) =>
        AddSubTasks(_tasks.Where(task => task.Value.Person == person && TenantId.TenantOf(task.Key) == tenant).Select(task => task.Key));

    private void Add(EventId at, TaskInfo task)
    {
        var known = Of(task.Request.Id);
        if (task.EndedAt > 0) known.End(at);
        if (at.CompareTo(known.DescribedAt) < 0) return;

        known.DescribedAt = at;
        known.Agent = task.Request.Agent;
        known.ParentId = task.Request.ParentId;
        known.Person = task.Owner;
    }

    private KnownTask Of(string id) => _tasks.GetValueOrDefault(id) ?? (_tasks[id] = new KnownTask());

    private HashSet<string> AddSubTasks(IEnumerable<string> roots)
    {
        var subTasks = _tasks.ToLookup(task => task.Value.ParentId, task => task.Key);
        var next = new Stack<string>(roots);
        var found = new HashSet<string>();
        while (next.TryPop(out var id))
            if (found.Add(id))
                foreach (var subTask in subTasks[id]) next.Push(subTask);
        return found;
    }

    private sealed class KnownTask
    {
        public EventId DescribedAt { get; set; }
        public EventId EndedAt { get; private set; }
        public string Agent { get; set; } = "";
        public string ParentId { get; set; } = "";
        public string Person { get; set; } = "";

        public void End(EventId at)
        {
            if (at.CompareTo(EndedAt) > 0) EndedAt = at;
        }
    }
}
