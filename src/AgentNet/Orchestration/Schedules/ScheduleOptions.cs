using System.ComponentModel.DataAnnotations;
using AgentNet.Common.Settings;
using AgentNet.Messages;

namespace AgentNet.Schedules;

/// <summary>A schedule in the section "AgentNet:Schedules:NAME". If the code has one of this name, only the settings that are set override it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScheduleOptions
{
    /// <summary>A cron expression with five or six fields, or an interval such as "every 10m".</summary>
    public string? Cron { get; set; }

    /// <summary>The time zone of the expression, such as Europe/Berlin. The default is UTC, never the time zone of the node.</summary>
    public string? Zone { get; set; }

    /// <summary>The capability of the tasks that the schedule submits.</summary>
    public string? Capability { get; set; }

    /// <summary>The agent that gets the tasks, such as writer, writer-1 or writer@alice.</summary>
    public string? Agent { get; set; }

    /// <summary>The fields of the input, such as Input:topic=sales. Values can be JSON, and keep their type in a JSON file.</summary>
    public Dictionary<string, string> Input { get; set; } = [];

    /// <summary>The input of a capability that takes text.</summary>
    public string? Text { get; set; }

    /// <summary>What happens with due times that were missed for more than a minute, because no node was running: once (one task for all of them), all, or none.</summary>
    [AllowedValues(null, "once", "all", "none", ErrorMessage = "Use once, all or none.")]
    public string? Missed { get; set; }

    /// <summary>What happens at a due time while the last task still runs: skip, wait or allow.</summary>
    [AllowedValues(null, "skip", "wait", "allow", ErrorMessage = "Use skip, wait or allow.")]
    public string? Overlap { get; set; }

    internal void Check(string name)
    {
        try
        {
            ScheduleClient.Normalize(name, new Schedule { Times = Cron ?? "@daily", Zone = Zone ?? "" });
        }
        catch (AgentNetException wrong)
        {
            throw new AgentNetException("invalid-setting", $"AgentNet:Schedules:{name} is wrong: {wrong.Message}", wrong);
        }
    }

    /// <summary>Changes what the code has declared.</summary>
    internal void Override(Schedule schedule)
    {
        schedule.Times = Cron ?? schedule.Times;
        schedule.Zone = Zone ?? schedule.Zone;
        schedule.Task.Capability = Capability ?? schedule.Task.Capability;
        schedule.Task.Agent = Agent ?? schedule.Task.Agent;
        if (Missed is not null) schedule.Missed = Enum.Parse<MissedPolicy>(Missed, ignoreCase: true);
        if (Overlap is not null) schedule.Overlap = Enum.Parse<OverlapPolicy>(Overlap, ignoreCase: true);
        if (Text is not null) schedule.Task.Input = Payload.FromObject(Text);
        else if (Input.Count > 0) schedule.Task.Input = Payload.FromObject(SettingsInput.ToJson(Input));
    }
}
