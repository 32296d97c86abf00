using System.Runtime.CompilerServices;

namespace AgentNet.Agents.Running;

/// <summary>The tool calls on this node whose results are not stored yet. One that ignores its token outlives its attempt, and even its task.</summary>
internal sealed class RunningCalls
{
    // A call of an attempt that has fallen asleep never returns.
    private readonly ConditionalWeakTable<object, TaskContext> _calls = [];

    public void Add(object call, TaskContext context) => _calls.AddOrUpdate(call, context);

    public void Remove(object call) => _calls.Remove(call);

    public int CountOf(string taskId) => _calls.Count(call => call.Value.TaskId == taskId && call.Value.TaskHistory.Pause is null);
}
