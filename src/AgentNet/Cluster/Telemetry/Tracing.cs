using System.Diagnostics;
using AgentNet.Messages;

namespace AgentNet.Telemetry;

/// <summary>Traces a request through all nodes: it carries the id of the span that it comes from, and each node that works on it adds child spans.</summary>
internal static class Tracing
{
    public static readonly ActivitySource Source = new(AgentNetMetrics.Name);

    /// <summary>Starts a child of the span that came with the request, or else of the current one.</summary>
    public static Activity? Start(string verb, string what, ActivityKind kind, string traceParent = "", long at = 0)
    {
        if (!Source.HasListeners()) return null;

        ActivityContext.TryParse(traceParent, null, isRemote: true, out var parent);
        return Source.StartActivity($"{verb} {what}", kind, parent, startTime: at == 0 ? default : DateTimeOffset.FromUnixTimeMilliseconds(at));
    }

    public static Activity? StartAttempt(TaskRequest task, string agentId, string node, int number, long at = 0) =>
        Start("run", task.Capability, ActivityKind.Consumer, task.TraceParent, at)?
            .SetTag("agentnet.task.id", task.Id)
            .SetTag("agentnet.agent.id", agentId)
            .SetTag("agentnet.node", node)
            .SetTag("agentnet.attempt", number);

    /// <summary>Ends a span with its outcome, now or at another time.</summary>
    public static void End(this Activity? span, string outcome, Problem? problem, long at = 0)
    {
        if (span is null) return;

        span.SetTag("agentnet.outcome", outcome);

        // A held task has not failed: it waits.
        if (problem is { Code: not Problem.Held }) span.SetTag("error.type", problem.Code).SetStatus(ActivityStatusCode.Error, problem.Message);
        if (at > 0) span.SetEndTime(DateTimeOffset.FromUnixTimeMilliseconds(at).UtcDateTime);
        span.Dispose();
    }

    /// <summary>Adds the spans of an ended task that only the coordinator knows: its time in the queue, and attempts that were lost with their
    /// node or made by a worker.</summary>
    public static void AddWaits(TaskInfo task)
    {
        if (task.Request.TraceParent == "" || !Source.HasListeners()) return;

        var waitsSince = task.SubmittedAt;
        foreach (var (index, attempt) in task.Attempts.Index())
        {
            StartWait().End("assigned", problem: null, attempt.AssignedAt);
            waitsSince = attempt.EndedAt;
            if (!attempt.IsLost && attempt.Node != NodeId.Outside) continue;

            // Of many attempts, only the first and the newest are kept.
            var number = index == 0 ? 1 : task.AttemptCount - task.Attempts.Count + index + 1;
            StartAttempt(task.Request, attempt.AgentId, attempt.Node, number, attempt.AssignedAt)
                .End(attempt.IsLost ? "lost" : AgentNetMetrics.NameOf(attempt.Outcome), attempt.Problem, attempt.EndedAt);
        }

        if (waitsSince < task.EndedAt) StartWait().End(AgentNetMetrics.NameOf(task.State), task.Problem, task.EndedAt);

        Activity? StartWait() =>
            Start("queue", task.Request.Capability, ActivityKind.Internal, task.Request.TraceParent, waitsSince)?.SetTag("agentnet.task.id", task.Request.Id);
    }
}
