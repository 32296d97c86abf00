namespace AgentNet.Messages;

public sealed partial class WarningCount
{
    /// <summary>The time after its last occurrence at which a warning is forgotten, since the code was probably corrected.</summary>
    internal static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    internal bool IsExpired(long now) => now - LastAt >= Lifetime.TotalMilliseconds;
}
