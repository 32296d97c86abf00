using AgentNet.Agents;
using AgentNet.Tenants;

namespace AgentNet.Messages;

public sealed partial class FindTasks
{
    /// <summary>Returns only sub-tasks of the tasks in BelowIds, at any depth. Without BelowIds it returns all tasks.</summary>
    public IEnumerable<TaskInfo> KeepBelow(IEnumerable<TaskInfo> tasks)
    {
        if (BelowIds.Count == 0) return tasks;

        // A sub-task always has a higher number than its parent.
        var tree = BelowIds.ToHashSet();
        var subTasks = tasks.Where(task => task.Request.ParentId != "");
        return [.. subTasks.OrderBy(task => task.Number).Where(task => tree.Contains(task.Request.ParentId) && tree.Add(task.Request.Id))];
    }

    /// <summary>Returns the first of these tasks in the order of the query, up to its limit.</summary>
    internal IEnumerable<TaskInfo> TakePage(IEnumerable<TaskInfo> tasks) => tasks.OrderBy(task => OldestFirst ? task.Number : -task.Number).Take(Limit);

    /// <summary>Whether a task matches the query. The store does the same in SQL for ended tasks, including ids and paging.</summary>
    public bool Fits(TaskInfo task)
    {
        var request = task.Request;
        var agentId = task.Attempts.Count > 0 ? task.Attempts[^1].AgentId : request.Agent;
        return (BeforeNumber == 0 || task.Number < BeforeNumber)
            && (AfterNumber == 0 || task.Number > AfterNumber)
            && (States.Count == 0 || States.Contains(task.State))
            && (!Held || task.IsHeld)
            && (IdPrefix == "" || FitsPrefix(request))
            && (Capability == "" || Capability == request.Capability)
            && (Agent == "" || Agent == agentId || Agent == AgentId.PoolOf(agentId) || (Agent[0] == '@' && agentId == AgentId.PoolOf(agentId) + Agent))
            && (BatchId == "" || BatchId == request.BatchId)
            && (ParentId == "" || ParentId == request.ParentId)
            && (Tenant == "" || Tenant == TenantId.TenantOf(request.Id))
            && (!WithoutTenant || TenantId.TenantOf(request.Id) == "")
            && (SubmittedAfter == 0 || task.SubmittedAt >= SubmittedAfter)
            && (SubmittedBefore == 0 || task.SubmittedAt < SubmittedBefore)
            && (Person == "" || Person == task.Owner)
            && !(WithoutHidden && task.IsHiddenFromPerson)
            && Labels.All(request.Labels.Contains);
    }

    private bool FitsPrefix(TaskRequest task) => task.Id.StartsWith(IdPrefix, StringComparison.Ordinal)
        && !task.ParentId.StartsWith(IdPrefix, StringComparison.Ordinal)
        && TenantId.TenantOf(task.Id) == TenantId.TenantOf(IdPrefix);
}
