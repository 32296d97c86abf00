using System.ComponentModel.DataAnnotations;

namespace AgentNet.Audit;

/// <summary>The audit log: who has changed what, and what was refused.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AuditOptions
{
    /// <summary>How long rows of the audit log are kept.</summary>
    [Range(typeof(TimeSpan), "00:01:00", "36500.00:00:00")]
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(90);
}
