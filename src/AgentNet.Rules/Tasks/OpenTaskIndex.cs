using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Versions;

namespace AgentNet.Tasks;

/// <summary>
/// Finds and counts open tasks without visiting the backlog. A changed task is only noted, and filed at the next read. So the many tasks that begin
/// and end between two reads are never filed.
/// </summary>
internal sealed class OpenTaskIndex(Dictionary<string, OpenTask> open)
{
    private const int MaxChanged = 4096;

    private readonly List<OpenTask> _changed = [];
    private readonly Dictionary<(Field Field, string Value), HashSet<OpenTask>> _tasks = [];
    private readonly Dictionary<WorkKind, int> _work = [];
    private readonly Dictionary<ProgramVersion, int> _kept = [];
    private readonly SortedSet<string> _ids = new(StringComparer.Ordinal);

    private enum Field
    {
        Person,
        Agent,
        Capability,
        Batch,
        Held,
        Model,
    }

    /// <summary>The number of tasks of each kind that do not sleep.</summary>
    public IReadOnlyDictionary<WorkKind, int> Work => Refresh()._work;

    /// <summary>The number of tasks that each version of a program keeps.</summary>
    public IReadOnlyDictionary<ProgramVersion, int> Kept => Refresh()._kept;

    /// <summary>The tasks whose last attempt was postponed for a model.</summary>
    public IReadOnlyCollection<OpenTask> PostponedForModels => Refresh().Find(Field.Model, "");

    /// <summary>Notes a task that has changed or is about to, with its ancestors, whose waits depend on it.</summary>
    public void Touch(OpenTask? task)
    {
        for (; task is not null; task = task.Parent)
        {
            if (!task.IsChanged) _changed.Add(task);
            task.IsChanged = true;
        }
    }

    /// <summary>Lets go of ended tasks if there has been no read for long. Call it between two events.</summary>
    public void Trim()
    {
        if (_changed.Count >= MaxChanged) Refresh();
    }

    /// <summary>Returns all tasks that fit a query, and perhaps others.</summary>
    public IEnumerable<OpenTask> FindCandidates(FindTasks query)
    {
        if (query.States.Count > 0 && query.States.All(state => state >= TaskState.Completed)) return [];

        Refresh();
        if (query.IdPrefix != "") return _ids.GetViewBetween(query.IdPrefix, query.IdPrefix + char.MaxValue).Select(id => open[id]);

        (Field Field, string Value)[] filters =
        [
            (Field.Person, query.Person), (Field.Agent, query.Agent.StartsWith('@') ? "" : query.Agent), (Field.Capability, query.Capability),
            (Field.Batch, query.BatchId),
        ];
        var sets = filters.Where(filter => filter.Value != "").Select(filter => Find(filter.Field, filter.Value));
        return (query.Held ? sets.Append(Find(Field.Held, "")) : sets).MinBy(tasks => tasks.Count) ?? open.Values;
    }

    private static void Count<TKey>(Dictionary<TKey, int> counts, TKey key, int change)
        where TKey : notnull
    {
        if ((counts[key] = counts.GetValueOrDefault(key) + change) == 0) counts.Remove(key);
    }

    private IReadOnlyCollection<OpenTask> Find(Field field, string value) => _tasks.GetValueOrDefault((field, value)) ?? [];

    private OpenTaskIndex Refresh()
    {
        foreach (var task in _changed)
        {
            var entry = open.GetValueOrDefault(task.Id) == task ? Entry.Of(task) : null;
            task.IsChanged = false;
            if (entry == task.Filed) continue;

            if (task.Filed is { } before) File(task, before, -1);
            if (entry is not null) File(task, entry, 1);
            task.Filed = entry;
        }

        _changed.Clear();
        return this;
    }

    private void File(OpenTask task, Entry entry, int change)
    {
        if (entry.Work is { } work) Count(_work, work, change);
        if (entry.KeptBy is { } version) Count(_kept, version, change);

        // A task that has slept in the store returns as another object.
        if (change > 0) _ids.Add(task.Id);
        else if (!open.ContainsKey(task.Id)) _ids.Remove(task.Id);

        if (entry.IsHeld) Set(Field.Held, "");
        if (entry.IsPostponedForModel) Set(Field.Model, "");
        if (entry.Person != "") Set(Field.Person, entry.Person);
        if (task.Request.BatchId != "") Set(Field.Batch, task.Request.BatchId);
        if (entry.Agent != "") Set(Field.Agent, entry.Agent);
        if (entry.Agent != "") Set(Field.Agent, AgentId.PoolOf(entry.Agent));
        Set(Field.Capability, task.Request.Capability);

        void Set(Field field, string value)
        {
            if (!_tasks.TryGetValue((field, value), out var tasks)) _tasks[(field, value)] = tasks = [];
            _ = change > 0 ? tasks.Add(task) : tasks.Remove(task);
            if (tasks.Count == 0) _tasks.Remove((field, value));
        }
    }

    /// <summary>All that can change about a task, as it was when the task was filed.</summary>
    internal sealed record Entry(string Person, string Agent, WorkKind? Work, ProgramVersion? KeptBy, bool IsHeld, bool IsPostponedForModel)
    {
        public static Entry Of(OpenTask task) => new(
            task.Info.Owner, task.Info.Attempts is [.., var last] ? last.AgentId : task.Request.Agent, task.IsAsleep ? null : WorkKind.Of(task), task.KeptBy,
            task.Info.IsHeld, task.Info.ModelWait is not null);
    }
}
