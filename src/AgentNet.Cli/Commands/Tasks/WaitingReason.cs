using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks.Waits;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>Explains why no agent has taken a task yet.</summary>
internal static class WaitingReason
{
    /// <summary>Returns until when a task sleeps, or null if it is awake.</summary>
    public static string? OfSleep(TaskResource task) => task is not { AsleepSince: not null, RetryAt: { } until } ? null : task switch
    {
        { AwaitedSignals: { } signals } => $"waits for {string.Join(" or ", signals)}{(until < DateTimeOffset.UtcNow + (SignalRules.LongestWait / 2) ? $" until {PlainTime.Describe(until)}" : "")}",
        { AsksPersonSince: not null } when SignalRules.EndOfWait(until, DateTimeOffset.UtcNow) is null => "waits for a user",
        { AwaitsSubTask: true } when SignalRules.EndOfWait(until, DateTimeOffset.UtcNow) is null => "sleeps until a sub-task ends",
        _ when SignalRules.EndOfWait(until, DateTimeOffset.UtcNow) is null => "sleeps without a limit",
        { Attempt: 0 } => $"starts on {PlainTime.Describe(until)}",
        _ => $"sleeps until {PlainTime.Describe(until)}",
    };

    public static async Task<string?> FindAsync(CommandContext context, TaskResource task)
    {
        if (task.IsHeld == true) return "it repeats nothing, and waits until its problem is solved";
        if (task.HeldSubTask is { } held) return $"a sub-task is held. See why with: agentnet task {held}";
        if (OfSleep(task) is { } sleep) return sleep;
        if (task.WaitsFor is { } limit) return limit;
        if (task.State != TaskState.Pending || task.RetryAt is not null) return null;
        if (task.Capability == Question.Capability) return "no user has answered yet. See agentnet inbox";

        var agents = (await context.GetAsync<AgentPageResource>("/v1/agents", ("capability", task.Capability), ("status", "any"))).Agents;
        if (agents.Count == 0) return "no agent offers this capability any more. The task waits for one that does";
        if (agents.Any(agent => agent.Status == AgentStatus.Active)) return "the agents that may do it are busy or paused";

        return agents.All(agent => agent.Status == AgentStatus.Disconnected)
            ? $"{string.Join(", ", agents.Select(agent => agent.Service).Distinct())} is not running, and has the agents for this task. The task waits until it runs again"
            : $"its agents are paused or unhealthy. See agentnet agents {agents[0].Name}";
    }
}
