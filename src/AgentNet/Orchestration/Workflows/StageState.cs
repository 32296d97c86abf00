namespace AgentNet.Workflows;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum StageState
{
    /// <summary>Waits for the stages that it depends on.</summary>
    Waiting,

    Running,

    Completed,

    /// <summary>One of its tasks did not complete, or it needs a stage that failed.</summary>
    Failed,

    /// <summary>A stage that it depends on failed, and the workflow continues without both.</summary>
    Skipped,
}
