using AgentNet.Gateway.Tasks;
using AgentNet.Workflows;

namespace AgentNet.Gateway.Workflows;

/// <summary>A run of a workflow. It has no stages until it has started. <see cref="Tasks.TaskResource"/> has more details about its task.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunResource(
    string Id, string Workflow, TaskState State, DateTimeOffset? SubmittedAt, DateTimeOffset? FinishedAt,
    IReadOnlyList<StageResource> Stages, string? ResultPath, Problem? Problem, IReadOnlyDictionary<string, string>? Labels)
{
    /// <summary>The time before which the run does not start, if it has one.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>The run that continues this failed one. Lists of runs do not have it.</summary>
    public string? RetriedAs { get; init; }

    /// <summary>A task of the run that is held, if there is one. Lists of runs do not have it.</summary>
    public string? HeldSubTask { get; init; }

    public static RunResource Of(TaskInfo run)
    {
        var task = TaskResource.Of(run);
        return new RunResource(
            task.Id, task.Name ?? "", task.State, task.SubmittedAt, task.FinishedAt,
            task.Progress?.Details is { } details ? [.. JsonSerializer.Deserialize<StageStatus[]>(details.Utf8.Span, AgentJson.Options)!.Select(StageResource.Of)] : [],
            task.ResultPath is null ? null : $"/v1/workflows/{Uri.EscapeDataString(task.Id)}/result",
            task.Problem, task.Labels) { StartAt = task.StartAt };
    }
}
