using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>The ids of a task and its sub-tasks at any depth. See <see cref="TaskClient.GetTreeAsync"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskTree
{
    private readonly HashSet<string> _ids;

    internal TaskTree(IEnumerable<string> ids) => _ids = [.. ids];

    internal IReadOnlyCollection<string> Ids => _ids;

    public bool Contains(string taskId) => _ids.Contains(taskId);

    /// <summary>Whether an event belongs to one of these tasks. If it submits a new sub-task, that is added.</summary>
    public bool Contains(TaskEvent happened)
    {
        if (happened.Submitted is { ParentId: not "" } request && _ids.Contains(request.ParentId)) _ids.Add(happened.TaskId);
        return _ids.Contains(happened.TaskId);
    }
}
