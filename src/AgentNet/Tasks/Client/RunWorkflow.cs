namespace AgentNet.Workflows;

/// <summary>The input of a task that runs a workflow: the content of the workflow file as JSON, and the workflow's inputs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunWorkflow(JsonNode Workflow, JsonObject Inputs)
{
    internal const string Capability = "workflow.run";
}
