using AgentNet.Tenants;

namespace AgentNet.Node.Updates;

/// <summary>The forecast for one task or thread.</summary>
/// <param name="Id">As it is stored, with its tenant.</param>
/// <param name="Name">The capability of a task, or the agent of a thread.</param>
/// <param name="Code">The code of the warning or the error, if there is one.</param>
internal sealed record Verdict(string Id, bool IsThread, string Name, Forecast Forecast, string? Code = null, string? Reason = null)
{
    /// <summary>Null if it belongs to no tenant.</summary>
    public string? Tenant => TenantId.TenantOf(Id) is { Length: > 0 } tenant ? tenant : null;

    public Verdict As(Forecast forecast, string? reason, string? code = null) => this with { Forecast = forecast, Code = code, Reason = reason };
}
