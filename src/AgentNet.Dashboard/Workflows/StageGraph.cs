using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Dashboard.Layout;
using AgentNet.Dashboard.Parts;
using AgentNet.Messages;
using AgentNet.Workflows;

namespace AgentNet.Dashboard.Workflows;

/// <summary>The stages of a workflow run and their dependencies.</summary>
internal static class StageGraph
{
    /// <summary>Returns null for a task that is not a workflow run.</summary>
    public static IReadOnlyList<GraphNode>? Of(TaskInfo run, ReadOnlyMemory<byte> input, Browser browser)
    {
        if (run.Request.Capability != WorkflowAgent.Capability || JsonSerializer.Deserialize<RunWorkflow>(input.Span, AgentJson.Options) is not { } started) return null;

        var progress = run.Progress?.Details is { Inline: var details } ? JsonSerializer.Deserialize<StageStatus[]>(details.Span, AgentJson.Options)!.ToDictionary(stage => stage.Id) : [];
        return [.. WorkflowFile.Parse(started.Workflow.ToJsonString(), run.Request.Name).Stages.Select(stage =>
        {
            var status = progress.GetValueOrDefault(stage.Id);
            return new GraphNode(
                stage.Id,
                stage.Id,
                status switch
                {
                    { Total: > 1 } => $"{status.Completed}/{status.Total}",
                    { State: StageState.Running, Signal: { } signal } => signal,
                    { State: StageState.Running, Until: { } until } => browser.Time(until),
                    _ => "",
                },
                StateOf(status),
                status is { Total: > 1 } or null || stage.Wait is not null ? $"tasks/{Uri.EscapeDataString(run.Request.Id)}" : $"tasks/{Uri.EscapeDataString($"{run.Request.Id}.{stage.Id}")}",
                stage.Dependencies);
        })];
    }

    /// <summary>A stage that only waits does not look busy.</summary>
    private static TaskState StateOf(StageStatus? stage) =>
        stage is { State: StageState.Running } && (stage.Until is not null || stage.Signal is not null) ? TaskState.Waiting : StateOf(stage?.State);

    public static TaskState StateOf(StageState? stage) => stage switch
    {
        StageState.Completed => TaskState.Completed,
        StageState.Failed => TaskState.Failed,
        StageState.Running => TaskState.InProgress,
        _ => TaskState.Pending,
    };
}
