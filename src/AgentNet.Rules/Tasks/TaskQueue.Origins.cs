using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Work that agents begin beside their sub-tasks. See docs/secure/origin.md.</summary>
public sealed partial class TaskQueue
{
    /// <summary>Returns what only the coordinator knows of the origin that a task passes on, or null if its request says all.</summary>
    internal WorkOrigin? DescribeOrigin(OpenTask task)
    {
        var root = RootOf(task);
        if (root.Info.Origin is null && !task.HasBudget && (root == task || (_rates.IsEmpty && _runningCaps.IsEmpty))) return null;

        var payer = task.HasBudget ? task.Budgeted.FirstOrDefault() : null;
        return new WorkOrigin
        {
            Person = task.Info.Owner,
            Counted = { (root.Info.Origin?.Counted ?? []).Union([root.Request.Capability]) },
            Budget = payer is null ? null : FindBudgetLeft(payer),
            PayerId = payer?.Id ?? "",
        };
    }

    /// <summary>Returns the caller that a sub-task gets from the top of its tree, where it is stored once.</summary>
    internal static Payload? FindInheritedCaller(OpenTask task) =>
        task.Parent is not null && RootOf(task).Request is var root && root.Person == task.Request.Person ? root.Caller : null;

    private static OpenTask RootOf(OpenTask task)
    {
        while (task.Parent is { } parent) task = parent;
        return task;
    }

    /// <summary>Returns the origin that is kept with a new task, or null if it needs none.</summary>
    private WorkOrigin? FindOrigin(TaskRequest request, WorkOrigin? submitted)
    {
        if (request.ParentId != "")
        {
            return _open[request.ParentId].Info is { Owner: not "" and var person, IsHiddenFromPerson: true }
                ? new WorkOrigin { Person = person, IsHidden = true }.KeepWith(request)
                : null;
        }

        // The attempt knows only what was left when it began.
        var origin = submitted?.KeepWith(request);
        if (origin is not null && _open.GetValueOrDefault(origin.PayerId) is { } payer) origin.Budget = FindBudgetLeft(payer);
        return origin;
    }

    /// <summary>Returns the open task that has passed its budget on to this tree of tasks. A newer task with the same id is another one.</summary>
    private OpenTask? FindPayer(OpenTask task) =>
        RootOf(task).Info is { Origin.PayerId: not "" and var id } root && _open.GetValueOrDefault(id) is { } payer && payer.Info.Number < root.Number
            ? payer
            : null;

    /// <summary>Returns the tasks whose budgets limit this one.</summary>
    private IEnumerable<OpenTask> FindBudgeted(OpenTask task) =>
        task.HasBudget && FindPayer(task) is { } payer ? task.Budgeted.Concat(FindBudgeted(payer)) : task.Budgeted;

    /// <summary>Returns the tasks whose usage includes that of this one.</summary>
    private IEnumerable<OpenTask> FindUsers(OpenTask task) =>
        FindPayer(task) is { } payer ? task.Ancestors.Prepend(task).Concat(FindUsers(payer)) : task.Ancestors.Prepend(task);

    private Budget? FindBudgetLeft(OpenTask task) => FindBudgeted(task).Aggregate(
        (Budget?)null, (left, limited) => Budget.Narrow(left, limited.Budget!.Times(1 + limited.Info.BudgetExtensions).Subtract(limited.Info.Usage)));
}
