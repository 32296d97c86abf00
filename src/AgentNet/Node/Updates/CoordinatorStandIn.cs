using System.Collections.Concurrent;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Node.Updates;

/// <summary>Answers for the coordinator during a check. It has the tasks of one moment, and changes none of them.</summary>
internal sealed class CoordinatorStandIn
{
    private readonly ConcurrentDictionary<string, TaskInfo> _replayed = [];

    /// <inheritdoc cref="ILiveNetwork.ReadTasksAsync"/>
    public Dictionary<string, TaskInfo> Tasks { get; set; } = [];

    /// <summary>A replay asks only for the last turn, which it would write into its transcript.</summary>
    public static void ReceiveAtFeed(object request, Action<object> answer)
    {
        if (request is TaskFeed.WaitForTurns { After: < 0 }) answer(new TaskFeed.TurnsRead([], IsWhole: true, Last: 0));
    }

    /// <summary>Makes a task known during its replay. A sleeping one may leave its table meanwhile.</summary>
    public void Add(TaskInfo task) => _replayed[task.Request.Id] = task;

    public void Remove(TaskInfo task) => _replayed.TryRemove(task.Request.Id, out _);

    public void Receive(object command, Action<object> answer) => answer(command switch
    {
        FindTasks query => Find(query),
        RecordStep => new StepRecorded(),
        MarkTask => new TaskMarked(),
        _ => new Problem(Refusals.Code, Refusals.Explain("submits or changes a task")),
    });

    private TasksFound Find(FindTasks query)
    {
        var known = query.Ids.Count == 0
            ? Tasks.Values
            : query.Ids.Select(id => _replayed.GetValueOrDefault(id) ?? Tasks.GetValueOrDefault(id)).OfType<TaskInfo>();
        return TasksFound.Of([.. query.KeepBelow(known).Where(query.Fits)], query);
    }
}
