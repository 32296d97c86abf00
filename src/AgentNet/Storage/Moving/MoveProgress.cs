namespace AgentNet.Storage.Moving;

/// <summary>How many rows of a store have been copied, or verified afterwards.</summary>
internal readonly record struct MoveProgress(bool IsVerifying, string Table, long Rows, long TotalRows);
