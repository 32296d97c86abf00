using AgentNet.AI.Requests;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

/// <summary>Tells a handoff with a new session which member has answered last. With EnableReturnToPrevious, that one begins.</summary>
internal sealed class HandoffStart(Executor inner, TaskContext task, string memberId) : ExecutorProxy(inner, task, "handoff start")
{
    private bool _isTold;

    /// <summary>Returns null for other executors, and if no member is to be told.</summary>
    public static HandoffStart? TryWrap(Executor executor, TaskContext task) =>
        executor.Id == "HandoffStart" && ModelCall.Current is null && task.Find<TaskModels>()?.Host is ModelHost { ActiveMemberId: { } id }
            ? new HandoffStart(executor, task, id)
            : null;

    protected override async Task<object?> HandleAsync(object message, IWorkflowContext flow, CancellationToken stop)
    {
        if (!_isTold)
        {
            _isTold = true;
            var state = Activator.CreateInstance(FrameworkMembers.PreviousAgent.DeclaringType!)!;
            FrameworkMembers.PreviousAgent.Call<object>(state, memberId);
            await flow.QueueStateUpdateAsync("SharedState", state, "HandoffOrchestration", stop);
        }

        return await InvokeAsync(message, flow, stop);
    }
}
