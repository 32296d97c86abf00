namespace AgentNet.CallRules;

/// <param name="ReportsOnly">Whether its verdict only goes to the audit log.</param>
/// <param name="Agent">The only agent to whose calls it applies, or null.</param>
internal sealed record CallRule(Func<PendingCall, Task<CallVerdict>> DecideAsync, bool ReportsOnly, string? Agent = null);
