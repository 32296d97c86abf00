using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>
/// A running task gives up its place while it has sub-tasks, and needs one again when the last of them has ended. If its agent or one of its limits is
/// full then, its code gets that outcome only when there is room. Such tasks come before all that have not started.
/// </summary>
public sealed partial class TaskQueue
{
    private static readonly Comparer<OpenTask> ByNumber = Comparer<OpenTask>.Create((task, other) => task.Info.Number.CompareTo(other.Info.Number));

    // The tasks of a line need the same places, so only the first one is checked.
    private readonly Dictionary<(string Capability, string Tenant, string Agent), SortedSet<OpenTask>> _withoutPlace = [];

    /// <summary>Whether the parent of a task that is about to end will find no place.</summary>
    private bool LeavesParentWithoutPlace(OpenTask ending)
    {
        if (!options.KeepLimitsAfterCalls) return false;
        if (ending.Parent is not { Attempt: not null, SubTasks.Count: 1 } parent || HasPlaceFor(parent)) return false;
        if (ending.Attempt is null) return true;

        // The sub-task may hold the place itself.
        LeavePlace(ending);
        var hasPlace = HasPlaceFor(parent);
        TakePlace(ending);
        return !hasPlace;
    }

    private bool HasPlaceFor(OpenTask task) => !_limits.IsAtLimit(task) && !IsAgentFull(task);

    /// <summary>A turn keeps its place in its conversation.</summary>
    private bool IsAgentFull(OpenTask task) =>
        !task.IsConversation && agents().Find(task.Attempt!.AgentId) is { } agent && _agents.AttemptsOf(agent.Id) >= agent.MaxConcurrency;

    /// <summary>Gives free places to the tasks that wait for them, the oldest first.</summary>
    internal void ReturnPlaces()
    {
        if (_withoutPlace.Count == 0) return;

        while (_withoutPlace.Values.Select(line => line.Min!).Where(HasPlaceFor).Min(ByNumber) is { Attempt: { } attempt } task)
        {
            // Earlier versions read this as another start, which changes nothing.
            var started = new AttemptStarted { Node = attempt.Node, AwaySince = attempt.AwaySince, HasPlaceAgain = true };
            Decide(task.Id, attempt.Token, new TaskEvent { Started = started });
        }
    }

    private void AddSubTask(OpenTask parent, OpenTask subTask)
    {
        LeavePlace(parent);
        parent.SubTasks.Add(subTask);
        parent.Root.TreeSize++;
        parent.Attempt?.EndWaitForPlace(subTask.Info.SubmittedAt);
        parent.Attempt?.BeginSubTasks(subTask.Info.SubmittedAt);
        TakePlace(parent);
    }

    private void RemoveSubTask(OpenTask parent, OpenTask subTask)
    {
        LeavePlace(parent);
        parent.SubTasks.Remove(subTask);
        parent.Root.TreeSize--;
        if (parent is { HasSubTasks: false, Attempt: { } attempt })
        {
            attempt.EndSubTasks(subTask.Info.EndedAt);
            if (subTask.Info.ParentWaits) attempt.NoPlaceSince = subTask.Info.EndedAt;
        }

        TakePlace(parent);
    }

    private void ApplyPlaceReturned(OpenTask task, long now)
    {
        LeavePlace(task);
        task.Attempt!.EndWaitForPlace(now);
        TakePlace(task);
    }

    private void TakePlace(OpenTask task)
    {
        if (task.TakesPlace) _agents.Occupy(task.Attempt!);
        if (task.IsWorking) CountWorking(task, 1);
        _agents.Resources.Reserve(task, 1);
        _limits.Quotas.Reserve(task, 1);
        if (!task.WaitsForPlace) return;

        if (!_withoutPlace.TryGetValue(LineOf(task), out var line)) _withoutPlace.Add(LineOf(task), line = new(ByNumber));
        line.Add(task);
    }

    private void LeavePlace(OpenTask task)
    {
        if (task.TakesPlace) _agents.Release(task.Attempt!);
        if (task.IsWorking) CountWorking(task, -1);
        _agents.Resources.Reserve(task, -1);
        _limits.Quotas.Reserve(task, -1);
        if (task.WaitsForPlace && _withoutPlace[LineOf(task)] is var line && line.Remove(task) && line.Count == 0) _withoutPlace.Remove(LineOf(task));
    }

    private void CountWorking(OpenTask task, int change)
    {
        _limits.CountRunning(task, change);
        Exchanges.CountWorking(task, change);
        _agents.CountInput(task, change);
    }

    private static (string, string, string) LineOf(OpenTask task) => (task.Request.Capability, task.Tenant, task.IsConversation ? "" : task.Attempt!.AgentId);
}
