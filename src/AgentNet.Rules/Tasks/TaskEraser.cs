using AgentNet.Agents;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Removes what a task has of a person: content, texts and the names of conversations. The coordinator can still replay the rest.</summary>
internal static class TaskEraser
{
    public static void Erase(TaskEvent happened)
    {
        if (happened.Submitted is { } submitted) Erase(submitted);
        happened.Origin?.Erase();
        if (happened.Assigned is { } assigned) assigned.AgentId = WithoutName(assigned.AgentId);
        if (happened.Progressed is { } progressed) (progressed.Message, progressed.Details) = ("", null);
        if (happened.Part is not null) happened.Part = new Payload();
        if (happened.Step is { } step) step.What = "";
        if (happened.AttemptEnded is { } attempt) attempt.Problem = WithoutText(attempt.Problem);
        if (happened.Undo?.Ending is { } ending) (ending.Result, ending.Problem) = (null, WithoutText(ending.Problem));
        if (happened.Woken is { Task: { } woken }) Erase(woken);
        if (happened.Slept is { } slept)
        {
            slept.Memory = null;
            slept.AwaitedSignals.Clear();
        }

        if (happened.Ended is { } ended)
        {
            ended.Result = null;
            ended.Problem = WithoutText(ended.Problem);
            ended.AgentId = WithoutName(ended.AgentId);
        }

        if (happened.LateResult is { } late)
        {
            (late.Output, late.Problem, late.Memory) = (null, null, null);
            late.AgentId = WithoutName(late.AgentId);
            late.AwaitedSignals.Clear();
        }
    }

    public static void Erase(TaskInfo task)
    {
        Erase(task.Request);
        (task.Progress, task.Result, task.Memory) = (null, null, null);
        task.Problem = WithoutText(task.Problem);
        if (task.Undo?.Ending is { } ending) (ending.Result, ending.Problem) = (null, WithoutText(ending.Problem));
        task.AwaitedSignals.Clear();
        task.InheritedLabels.Clear();
        task.Origin?.Erase();
        foreach (var step in task.Steps) step.What = "";
        foreach (var attempt in task.Attempts) (attempt.AgentId, attempt.Problem) = (WithoutName(attempt.AgentId), WithoutText(attempt.Problem));
        for (var index = 0; index < task.DeclinedBy.Count; index++) task.DeclinedBy[index] = WithoutName(task.DeclinedBy[index]);
    }

    /// <summary>Removes the messages of warnings about these tasks. Returns whether there are any.</summary>
    public static bool Erase(Totals totals, IReadOnlySet<string> taskIds)
    {
        var warnings = totals.Warnings.Where(warning => taskIds.Contains(warning.TaskId)).ToList();
        foreach (var warning in warnings) warning.Message = "";
        return warnings.Count > 0;
    }

    private static void Erase(TaskRequest request)
    {
        (request.Input, request.Name, request.RetryFrom) = (null, "", "");
        request.Agent = WithoutName(request.Agent);
        request.Person = "";
        request.Caller = null;
        request.Labels.Clear();
    }

    /// <summary>Turns "writer@alice" into "writer@", which no task can name, and which still counts as a conversation of the same pool.</summary>
    private static string WithoutName(string agentId) => AgentId.IsConversation(agentId) ? $"{AgentId.PoolOf(agentId)}@" : agentId;

    private static Problem? WithoutText(Problem? problem) => problem is null ? null : new Problem { Code = problem.Code };
}
