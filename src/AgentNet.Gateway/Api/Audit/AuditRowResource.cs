using AgentNet.Audit;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Audit;

/// <summary>A row of the audit log: who did what, to what, and how that ended.</summary>
/// <param name="Number">The place of the row in the log. Numbers have no gaps.</param>
/// <param name="Client">The client's name, or its address if it had not signed in. A key without a name has none, nor has the network itself.</param>
/// <param name="Action">The path of the API without ids, such as agents.pause. The dashboard records the same actions.</param>
/// <param name="Target">What the action was about. In conversations, the person is replaced by a hash.</param>
/// <param name="Outcome">"done", or the code of an error.</param>
/// <param name="Count">How often this happened within a moment, or the number of tasks.</param>
/// <param name="Hash">The hash of this row and the one before.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AuditRowResource(
    long Number, DateTimeOffset At, string? Client, string? Tenant, string? Role, string Action, string? Target, string Outcome, long Count, string Hash)
{
    public static AuditRowResource Of(AuditRecord row) => new(
        row.Number, row.At, row.Entry.Client.OrNull(), row.Entry.Tenant.OrNull(), row.Entry.Role.OrNull(), row.Entry.Action, row.Entry.Target.OrNull(), row.Entry.Outcome, row.Count, row.Hash);
}

/// <summary>A page of the audit log. <see cref="NextPageToken"/> is null on the last page.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AuditPageResource(IReadOnlyList<AuditRowResource> Rows, string? NextPageToken);
