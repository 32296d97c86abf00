using System.Text.Json.Serialization;
using AgentNet.Tenants;

namespace AgentNet.Node.Updates;

/// <summary>The forecast for one task, thread, schedule or trigger, or for the memory of an agent.</summary>
/// <param name="Id">As it is stored, with its tenant.</param>
/// <param name="Name">The capability of a task, or the agent of a thread.</param>
/// <param name="Code">The code of the warning or the error, if there is one.</param>
internal sealed record Verdict(string Id, bool IsThread, string Name, Forecast Forecast, string? Code = null, string? Reason = null)
{
    public const string Schedule = "schedule", Trigger = "trigger", Memory = "agent";

    /// <summary>What it is about: "task", "thread" or one of the constants.</summary>
    public string Kind { get => field ?? (IsThread ? "thread" : "task"); init; }

    /// <summary>Whether the check could not look at it, and has no reason for doubt. It then has no forecast.</summary>
    [JsonIgnore]
    public bool IsUnexamined { get; private init; }

    [JsonIgnore]
    public bool IsTask => Kind == "task";

    /// <summary>Null if it belongs to no tenant.</summary>
    public string? Tenant => TenantId.TenantOf(Id) is { Length: > 0 } tenant ? tenant : null;

    public Verdict As(Forecast forecast, string? reason, string? code = null) => this with { Forecast = forecast, Code = code, Reason = reason, IsUnexamined = false };

    public Verdict AsUnexamined(string reason) => As(Forecast.GoesOn, reason) with { IsUnexamined = true };

    public Verdict OrWorse(Verdict other) => other.Forecast > Forecast || (other.IsUnexamined && Forecast == Forecast.GoesOn) ? other : this;
}
