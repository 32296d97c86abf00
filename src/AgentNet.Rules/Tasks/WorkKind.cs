using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>What the statistics tell open tasks apart by.</summary>
/// <param name="Agent">The name under which the agent of the running attempt is counted, or null without an attempt.</param>
internal readonly record struct WorkKind(string Capability, TaskState State, string? Agent, bool IsWaiting)
{
    public static WorkKind Of(OpenTask task) => new(
        task.Request.Capability, task.Info.State, task.Attempt is { } attempt ? TaskStatistics.CountedAs(attempt.AgentId) : null, task.Info.IsWaiting);
}
