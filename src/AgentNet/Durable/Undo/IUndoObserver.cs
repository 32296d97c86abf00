using AgentNet.Messages;

namespace AgentNet.Durable.Undo;

/// <summary>Follows the undos of a task.</summary>
internal interface IUndoObserver
{
    /// <summary>Called after the replay that has found the undos, before the first one runs.</summary>
    void Begin();

    /// <summary>Gets the name of each step around work that is undone.</summary>
    Task UndoneInAsync(string step);

    /// <summary>Reports that a completed sub-task has undone its work.</summary>
    Task TakenBackAsync(TaskInfo subTask, string undoingTaskId);
}
