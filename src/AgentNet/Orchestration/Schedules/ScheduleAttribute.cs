using AgentNet.Messages;

namespace AgentNet;

/// <summary>Runs a capability at certain times: <c>[Schedule("0 7 * * MON-FRI", Zone = "Europe/Berlin")]</c>. Settings in AgentNet:Schedules:NAME override this.</summary>
/// <param name="times">A cron expression with five or six fields, or an interval such as "every 10m".</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true, Inherited = false)]
public sealed class ScheduleAttribute(string times) : Attribute
{
    public string Times { get; } = times;

    /// <summary>The name of the schedule. The default is that of the capability.</summary>
    public string Name { get; init; } = "";

    /// <summary>The time zone of the expression. The default is UTC, never the time zone of the node.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The input as JSON.</summary>
    public string Input { get; init; } = "null";

    /// <summary>What happens with due times that were missed for more than a minute, because no node was running. By default, one task makes up for all of them.</summary>
    public MissedPolicy Missed { get; init; }

    /// <summary>What happens at a due time while the last task still runs. By default, the due time is skipped.</summary>
    public OverlapPolicy Overlap { get; init; }
}
