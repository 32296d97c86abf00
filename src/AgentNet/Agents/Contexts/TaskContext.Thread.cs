using AgentNet.Common;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet;

/// <summary>The thread to which a task belongs.</summary>
public sealed partial class TaskContext
{
    /// <summary>
    /// Returns the thread whose message this task helps to answer, such as "support@t1", for <c>ThreadClient</c>. A member of a team, an agent that is a
    /// tool and any other sub-task get the thread in which the user has written. Null if the work has begun outside of threads.
    /// </summary>
    public async Task<string?> GetThreadAsync()
    {
        var task = _run.Task;
        var tenant = TenantId.TenantOf(task.Id);
        using var scope = Tenant.UseTrusted(tenant);
        var outer = await Retry.WhileUnavailableAsync(() => _tasks.FindThreadTaskAsync(task.ParentId, task.Person, CancellationToken), CancellationToken);
        var agent = outer?.Request.Agent ?? TenantId.RemoveFromAgent(tenant, task.Agent);
        return Agents.AgentId.IsConversation(agent) ? PersonId.RemoveFromAgent(PersonId.MarkOf(task.Person), agent) : null;
    }
}
