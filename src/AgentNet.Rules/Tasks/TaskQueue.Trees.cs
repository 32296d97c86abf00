using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// Trees of tasks in which all sleep or wait for a person. A tree leaves memory as a whole and returns as a whole, so all other rules find the parent
/// and the open sub-tasks of a task in memory.
/// </summary>
public sealed partial class TaskQueue
{
    // Leaving and returning cost a row for each task. So a large tree first stays unchanged for a second for every so many tasks.
    private const int TasksPerSecondInMemory = 100;

    // The roots of trees that may be ready to leave, each with the uptime of its last change.
    private readonly Dictionary<OpenTask, long> _changedTrees = [];
    private long _storedQuestions;

    /// <summary>Moves the trees to the store in which nothing is left to do.</summary>
    internal void StoreSleepingTrees()
    {
        if (_changedTrees.Count == 0) return;

        var (now, uptime) = (Now, Uptime);
        foreach (var (root, changedAt) in _changedTrees)
        {
            if (uptime - changedAt < root.TreeSize / TasksPerSecondInMemory * 1000L) continue;

            _changedTrees.Remove(root);
            if (!CanLeaveMemory(root) || root.Tree.Any(task => task.Info.WakeTime <= now)) continue;

            foreach (var task in root.Tree) SetAlarm(task, 0);
            Decide(root.Id, null, new TaskEvent { TreeStored = true });
        }
    }

    /// <summary>Wakes or ends the tasks whose time has come, without waiting for the next check.</summary>
    internal void WakeDue()
    {
        CheckAlarms(Now);
        Waiting.Serve(TryAssign);
    }

    /// <summary>Takes a tree back into memory, which continues to sleep.</summary>
    internal void Recall(IEnumerable<TaskInfo> tree)
    {
        // A parent has a lower number than its sub-tasks.
        var members = tree.OrderBy(task => task.Number).ToList();
        members.ForEach(Recall);

        // If the database has lost a sub-task, its parent submits it again.
        foreach (var member in members)
            if (_open[member.Request.Id] is { HasSubTasks: false } task) WakeForSubTask(task);
    }

    private void NoteChangeOfTree(OpenTask task)
    {
        if (task.Root is { Info.MayLeaveMemory: true } root) _changedTrees[root] = Uptime;
    }

    /// <summary>Notes the trees that an ended task may have kept in memory.</summary>
    private void NoteEndInTrees(OpenTask ended)
    {
        if (ended.Parent is { } parent) NoteChangeOfTree(parent);
        for (var index = 0; index < ended.Request.Dependencies.Count; index++)
            if (_open.TryGetValue(ended.Request.Dependencies[index], out var dependency)) NoteChangeOfTree(dependency);
    }

    /// <summary>A conversation needs its turns in memory, and a task those on which it depends.</summary>
    private bool CanLeaveMemory(OpenTask root) =>
        root is { Parent: null, IsAsleep: true, Info.MayLeaveMemory: true } && _open.GetValueOrDefault(root.Id) == root
        && root.Tree.All(task => task is ({ IsAsleep: true } or { IsQuestion: true, OpenDependencies: 0 }) and { IsConversation: false }
            && !(task.HasDependants && task.Dependants.Exists(IsOpen)));

    private void ApplyTreeStored(OpenTask root)
    {
        var tree = root.Tree.OrderBy(task => task.Info.Number).ToList();
        root.Info.TreeNumbers.Add(tree.Skip(1).Select(task => task.Info.Number));
        foreach (var task in tree)
        {
            if (tree.Count > 1) task.Info.RootNumber = root.Info.Number;
            MoveToStore(task);
        }
    }

    private void MoveToStore(OpenTask task)
    {
        _sleepers.Remove(task.Info.Number);
        _open.Remove(task.Id);
        Index.Touch(task);
        CountOpen(task, -1);
        CountStored(task, 1);
        _justSlept.Add(task.Info);
        RememberEnded(EndedTask.Of(task.Info));
    }

    /// <summary>The inbox is counted as the queue of its capability.</summary>
    private void AddStoredQuestions(Statistics statistics)
    {
        if (_storedQuestions <= 0) return;

        var questions = statistics.Capabilities.FirstOrDefault(work => work.Name == OpenTask.QuestionCapability);
        if (questions is null) statistics.Capabilities.Add(questions = new WorkStatistics { Name = OpenTask.QuestionCapability, Execution = new Latency() });
        questions.Queued += (int)_storedQuestions;
        questions.WaitingQueued += _storedQuestions;
        statistics.SleepingQuestions = _storedQuestions;
    }

    private void CountStored(OpenTask task, int change)
    {
        _limits.CountStoredSleepers(task.Tenant, change);
        Shares.CountStored(task, change);
        _byVersion.CountStoredSleeper(task.Info, change);
        if (task is { IsQuestion: true, IsAsleep: false }) _storedQuestions += change;
    }
}
