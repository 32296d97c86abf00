using System.Security.Claims;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Gateway.Schedules;

/// <summary>A schedule to create or to change.</summary>
/// <param name="Cron">A cron expression with five or six fields, or an interval such as "every 10m".</param>
/// <param name="Task">The task to submit each time, without an id.</param>
/// <param name="Zone">The time zone of the expression, such as Europe/Berlin. The default is UTC.</param>
/// <param name="Missed">What happens with due times that were missed for more than a minute. By default, one task makes up for all of them.</param>
/// <param name="Overlap">What happens at a due time while the last task still runs. By default, the due time is skipped.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ScheduleBody(string Cron, TaskBody Task, string? Zone = null, MissedPolicy Missed = MissedPolicy.Once, OverlapPolicy Overlap = OverlapPolicy.Skip)
{
    /// <summary>Reads the schedule. Its tasks get the rights of the client that sends it.</summary>
    internal Schedule ToSchedule(ClaimsPrincipal client) => new()
    {
        Times = Cron ?? "",
        Zone = Zone ?? "",
        Task = (Task ?? throw new AgentNetException("invalid-request", "The schedule has no task. Send one such as {\"cron\":\"0 7 * * *\",\"task\":{\"capability\":\"report\"}}.")).ToRequest("").SubmittedBy(client),
        Missed = Missed,
        Overlap = Overlap,
        Subject = client.Identity is { Name: { } name, AuthenticationType: not AccessHandler.SchemeName } ? client.FindFirst(ClaimTypes.NameIdentifier)?.Value ?? name : "",
    };
}

/// <summary>A request to run a schedule now.</summary>
/// <param name="Id">The id of the task, so that the request can be repeated safely.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunScheduleBody(string? Id = null);
