namespace AgentNet.Audit;

/// <summary>What <see cref="AuditVerifier"/> has found.</summary>
/// <param name="Rows">The number of rows that were read.</param>
/// <param name="Tasks">The number of stored tasks that are as they were when they ended.</param>
/// <param name="Head">The number and hash of the newest row. Keep it outside of the database to notice later if this row or earlier ones were deleted.</param>
/// <param name="Problems">Each row and task that is missing or was changed; empty if there is none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AuditReport(long Rows, long Tasks, string Head, IReadOnlyList<string> Problems)
{
    internal string DescribeIntact() => (Rows == 1 ? "The only row is intact" : $"All {Rows:N0} rows are intact")
        + Tasks switch { 0 => ".", 1 => ", and so is 1 ended task.", _ => $", and so are {Tasks:N0} ended tasks." };
}
