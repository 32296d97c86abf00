using AgentNet.Agents;
using AgentNet.Messages;

namespace AgentNet.Workflows;

/// <summary>The input of a task that runs a workflow: the content of the workflow file as JSON, and the workflow's inputs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunWorkflow(JsonNode Workflow, JsonObject Inputs)
{
    internal const string Capability = "workflow.run";

    /// <summary>Whether a task runs a workflow with stages that wait, which earlier builds cannot read.</summary>
    internal static bool HasWaits(TaskRequest task)
    {
        if (task.Capability != Capability || task.Input?.TryRead(out var input) != true || input.Span.IndexOf("\"wait"u8) < 0) return false;

        try
        {
            return JsonSerializer.Deserialize<RunWorkflow>(input.Span, AgentJson.Options)?.Workflow["stages"] is JsonArray stages
                && stages.OfType<JsonObject>().Any(stage => stage.ContainsKey("wait") || stage.ContainsKey("wait-for"));
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            // The check against the schema, or the workflow itself, reports this error.
            return false;
        }
    }
}
