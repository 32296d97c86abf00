using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Schedules;
using AgentNet.Gateway.Tasks;
using AgentNet.Orchestration.Schedules;
using AgentNet.Schedules;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Api.Schedules;

/// <summary>Schedules, which submit tasks at certain times. A client can change only those whose task it could submit itself.</summary>
internal static class ScheduleEndpoints
{
    public static void AddScheduleRights(this IServiceCollection services) => services.AddSingleton<IClientRights, ClientRights>();

    public static void MapSchedules(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("schedules", Permission.Use).ForTenants();
        api.MapGet("/schedules", FindAsync)
            .WithQuery(ApiParameter.Page)
            .WithSummary("Lists schedules with their next due time, and how the last one ended.");
        api.MapGet("/schedules/{name}", async (string name, ScheduleClient schedules, TimeProvider clock, CancellationToken stop) => Detail(await schedules.GetAsync(name, stop), clock))
            .WithSummary("Returns a schedule with its next five due times.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapPut("/schedules/{name}", SaveAsync)
            .WithSummary("Creates a schedule, or changes it. It submits a task at each due time, with the rights of the client that sends this request.")
            .Accepts<ScheduleBody>("application/json").ProducesProblem(StatusCodes.Status422UnprocessableEntity);
        api.MapDelete("/schedules/{name}", async (string name, HttpContext http, ScheduleClient schedules) =>
            {
                var removed = await AuthorizeAsync(name, http, schedules);
                await schedules.RemoveAsync(name, http.RequestAborted);
                return ScheduleResource.Of(removed, []);
            })
            .WithSummary("Removes a schedule, and returns what it was. Its tasks continue.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapPost("/schedules/{name}/pause", async (string name, HttpContext http, ScheduleClient schedules) =>
            {
                await AuthorizeAsync(name, http, schedules);
                return ScheduleResource.Of(await schedules.PauseAsync(name, http.RequestAborted));
            })
            .WithSummary("Skips all due times of a schedule until it is resumed.");
        api.MapPost("/schedules/{name}/resume", async (string name, HttpContext http, ScheduleClient schedules) =>
            {
                await AuthorizeAsync(name, http, schedules);
                return ScheduleResource.Of(await schedules.ResumeAsync(name, http.RequestAborted));
            })
            .WithSummary("Continues a paused schedule with its next due time.");
        api.MapPost("/schedules/{name}/run", RunAsync)
            .WithSummary("Submits the task of a schedule now, with the rights of the client that sends this request.").Accepts<RunScheduleBody>(isOptional: true, "application/json", "*/*").Produces<SubmittedTask>(StatusCodes.Status201Created);
    }

    private static async Task<SchedulePageResource> FindAsync(HttpContext http, ScheduleClient schedules)
    {
        var (page, next) = Query.Of(http).Page(await schedules.GetAllAsync(http.RequestAborted), schedule => schedule.Name);
        return new SchedulePageResource([.. page.Select(ScheduleResource.Of)], next);
    }

    private static async Task<ScheduleResource> SaveAsync(string name, HttpContext http, ScheduleClient schedules, TimeProvider clock)
    {
        var schedule = (await GatewayJson.ReadAsync<ScheduleBody>(http)).ToSchedule(http.User);
        return Detail(await schedules.SaveAsync(name, schedule, known => known.SubmittedBy(http.User), http.RequestAborted), clock);
    }

    private static async Task<IResult> RunAsync(string name, HttpContext http, ScheduleClient schedules)
    {
        var body = http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true } ? await GatewayJson.ReadAsync<RunScheduleBody>(http) : new RunScheduleBody();
        return TaskEndpoints.Answer(await schedules.RunAsync(name, body.Id, task => task.SubmittedBy(http.User), http.RequestAborted));
    }

    /// <summary>Returns a schedule that a client wants to change. Refuses if the client could not submit its task.</summary>
    private static async Task<ScheduleInfo> AuthorizeAsync(string name, HttpContext http, ScheduleClient schedules)
    {
        var schedule = await schedules.GetAsync(name, http.RequestAborted);
        schedule.Definition.Task.Clone().SubmittedBy(http.User);
        return schedule;
    }

    private static ScheduleResource Detail(ScheduleInfo schedule, TimeProvider clock) =>
        ScheduleResource.Of(schedule, [.. schedule.FindNext(ScheduleResource.TimesToShow, clock.GetUtcNow())]) with
        {
            Warning = ScheduleTimes.Parse(schedule.Definition.Times, schedule.Definition.Zone).Warning,
        };
}
