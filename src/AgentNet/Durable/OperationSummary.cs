namespace AgentNet.Durable;

/// <summary>A call, step or wait of a task, for people.</summary>
/// <param name="Kind">call, step, race, delay or signal.</param>
/// <param name="State">open, completed or failed.</param>
/// <param name="TaskId">The sub-task of a call that has ended.</param>
/// <param name="Undo">How its undo has ended, or null.</param>
internal sealed record OperationSummary(int Number, string Kind, string Name, string State, string? TaskId, string? Undo = null);
