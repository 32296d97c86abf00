using AgentNet.AI.Inspection;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;
using AgentNet.Retries;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Api.Tasks;

/// <summary>Continues failed and held tasks, and shows what they have done.</summary>
internal static class RetryEndpoints
{
    public static void MapRetries(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("tasks", Permission.Use).ForTenants();
        api.MapPost("/tasks/{id}/retry", RetryAsync)
            .WithSummary(
                "Continues a failed task as a new task that keeps its finished work, or wakes a held task. A repeated request returns the same retry. " +
                "If finished work would be done again, the request is refused unless it has 'confirm'. With 'dryRun' nothing changes.")
            .Accepts<RetryBody>(isOptional: true, "application/json", "*/*")
            .Produces<RetryPlan>(StatusCodes.Status201Created).ProducesProblem(StatusCodes.Status409Conflict);
        api.MapGet("/tasks/{id}/history", async (string id, RetryClient retries, CancellationToken stop) =>
                new TaskHistoryResource(await retries.GetHistoryAsync(id, stop)))
            .WithSummary("Returns the calls, steps and waits of a task, or the stages of a run, without their content.")
            .ProducesProblem(StatusCodes.Status404NotFound);

        // A POST, so that the audit log records it.
        api.MapPost("/tasks/{id}/export", ExportAsync).Requires(Permission.Operate)
            .WithSummary("Returns the history of a task with all its content, as a file for tests that replay it.")
            .ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static async Task<IResult> ExportAsync(string id, HttpContext http, TaskClient tasks, HistoryExporter exporter)
    {
        http.User.RequireCapability((await tasks.GetAsync(id, http.RequestAborted)).Request.Capability);
        return Results.Text(await exporter.ExportAsync(id, http.RequestAborted), "application/json");
    }

    private static async Task<IResult> RetryAsync(string id, HttpContext http, RetryClient retries)
    {
        // Refuses all parameters: ?dryRun=true must not start a retry.
        _ = Query.Of(http);
        var hasBody = http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true };
        var body = hasBody ? await GatewayJson.ReadAsync<RetryBody>(http) : new RetryBody();
        var options = new RetryOptions
        {
            From = body.From,
            Budget = body.Budget?.ToMessage(),
            Reuse = body.Reuse,
            Again = body.Again,
            SkipUndo = body.SkipUndo,
            GiveUp = body.GiveUp,
            Confirm = body.Confirm,
            Authorize = request => request.SubmittedBy(http.User),
        };
        if (body.DryRun)
        {
            RequestAudit.MarkAsRead(http);
            return GatewayJson.Answer(await retries.PlanAsync(id, options, http.RequestAborted));
        }

        var plan = await retries.RetryAsync(id, options, http.RequestAborted);
        return GatewayJson.Answer(plan, plan.Existing || plan.IsHeld ? StatusCodes.Status200OK : StatusCodes.Status201Created);
    }
}
