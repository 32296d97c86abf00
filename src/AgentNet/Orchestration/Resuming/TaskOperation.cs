namespace AgentNet.Retries;

/// <summary>Something that a task has begun: an entry of its history, or a stage of a workflow.</summary>
/// <param name="Number">Its number in the history of its task; 0 if it has none.</param>
/// <param name="Kind">call, step, race, delay, signal, stage, or task for a task as a whole.</param>
/// <param name="State">open, completed or failed.</param>
/// <param name="TaskId">The sub-task that does it, or to which it belongs.</param>
/// <param name="Note">More about it, as text to display.</param>
public sealed record TaskOperation(int Number, string Kind, string Name, string State, string? TaskId = null, string? Note = null)
{
    internal const string Open = "open";
    internal const string Completed = "completed";
    internal const string Failed = "failed";
}
