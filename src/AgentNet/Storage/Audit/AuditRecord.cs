namespace AgentNet.Audit;

/// <summary>A row of the audit log.</summary>
/// <param name="Count">How often this happened in a row, or the number of tasks that the row is about.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AuditRecord(long Number, DateTimeOffset At, AuditEntry Entry, long Count, string Hash);
