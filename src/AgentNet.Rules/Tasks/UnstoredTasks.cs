using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Ended and sleeping tasks that are not in the store yet. They are also in the journal, where the next coordinator finds them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UnstoredTasks(long storedTurn)
{
    private const int MaxCount = 200_000;

    // The journal waits for their transaction, and each garbage collection takes longer if more of them are in memory.
    private const int StoredAtOnce = 500;

    private readonly Queue<(long Turn, TaskInfo Task)> _inOrder = [];
    private readonly Dictionary<string, TaskInfo> _byId = [];
    private readonly Dictionary<string, Queue<TaskInfo>> _byParent = [];
    private long _lastChangeOfWaits;

    public IReadOnlyCollection<TaskInfo> All => _byId.Values;

    public bool IsEmpty => _inOrder.Count == 0;

    /// <summary>Whether tasks end faster than the database can store them.</summary>
    public bool IsFull => _inOrder.Count > MaxCount;

    /// <summary>Whether more tasks wait than are stored at once.</summary>
    public bool IsBehind => _inOrder.Count > StoredAtOnce;

    /// <summary>Whether a task has begun to wait for a signal, or has woken. Signals find the right tasks only once that is stored.</summary>
    internal bool HasChangedWaits => _lastChangeOfWaits > StoredTurn;

    /// <summary>The last turn of which all ended tasks are in the store.</summary>
    public long StoredTurn { get; private set; } = storedTurn;

    /// <summary>The numbers of tasks that have returned to memory, and that the store may still have as sleeping.</summary>
    internal IEnumerable<long> Recalled => HasChangedWaits ? _inOrder.Where(entry => entry.Task.IsInMemory).Select(entry => entry.Task.Number) : [];

    public TaskInfo? Find(string id) => _byId.GetValueOrDefault(id);

    internal IEnumerable<TaskInfo> FindSubTasks(string parentId) =>
        _byParent.TryGetValue(parentId, out var subTasks) ? subTasks.Where(task => ReferenceEquals(Find(task.Request.Id), task)) : [];

    public void Add(long turn, IEnumerable<TaskInfo> tasks)
    {
        if (turn <= StoredTurn) return;

        foreach (var task in tasks)
        {
            _inOrder.Enqueue((turn, task));
            if (task.IsInMemory || (task.EndedAt == 0 && task.AwaitedSignals.Count > 0)) _lastChangeOfWaits = turn;
            if (task.IsInMemory) _byId.Remove(task.Request.Id);
            else _byId[task.Request.Id] = task;
            if (task.Request.ParentId is not "" and var parentId) (_byParent.GetValueOrDefault(parentId) ?? (_byParent[parentId] = [])).Enqueue(task);
        }
    }

    /// <summary>Returns the tasks to store next. It contains only whole turns that are already in the journal.</summary>
    public (long Turn, List<TaskInfo> Tasks) Next(long writtenTurn)
    {
        var (last, tasks) = (StoredTurn, new List<TaskInfo>());
        foreach (var (turn, task) in _inOrder)
        {
            if (turn > writtenTurn || (tasks.Count >= StoredAtOnce && turn > last)) break;
            tasks.Add(task);
            last = turn;
        }

        return (last, tasks);
    }

    public void ForgetUntil(long turn)
    {
        StoredTurn = turn;
        while (_inOrder.TryPeek(out var oldest) && oldest.Turn <= turn)
        {
            // A task that has slept can be here twice.
            var (id, task) = (oldest.Task.Request.Id, _inOrder.Dequeue().Task);
            if (_byId.Remove(id, out var newest) && newest != task) _byId.Add(id, newest);
            if (!_byParent.TryGetValue(task.Request.ParentId, out var siblings)) continue;

            siblings.Dequeue();
            if (siblings.Count == 0) _byParent.Remove(task.Request.ParentId);
        }
    }

    public IEnumerable<UnstoredTask> ToSnapshot() => _inOrder.Select(entry => new UnstoredTask { Turn = entry.Turn, Task = entry.Task });
}
