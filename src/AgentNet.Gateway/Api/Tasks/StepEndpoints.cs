using AgentNet.AI.Inspection;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Api.Tasks;

/// <summary>Shows what a task has done, with its content. Instructions and stack traces belong to the program, so only operators see them.</summary>
internal static class StepEndpoints
{
    public static void MapSteps(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("tasks", Permission.Operate).ForTenants();
        api.MapGet("/tasks/{id}/steps", ListAsync).Requires(Permission.Operate).AuditReads()
            .WithQuery(ApiParameter.Page)
            .WithSummary("Returns the attempts and steps of a task, with prompts, answers, arguments, results and stack traces.")
            .ProducesProblem(StatusCodes.Status404NotFound);
        api.MapGet("/tasks/{id}/steps/{step}", GetAsync).Requires(Permission.Operate).AuditReads()
            .WithSummary("Returns one step by its number or name. Its prompt is whole.")
            .ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static Task<StepPage> ListAsync(string id, HttpContext http, StepClient steps)
    {
        var query = Query.Of(http);
        return steps.ListAsync(id, query.Number("pageToken", 0), query.PageSize(), http.User.MayUse, http.RequestAborted);
    }

    private static Task<StepDetails> GetAsync(string id, string step, HttpContext http, StepClient steps) =>
        steps.GetAsync(id, step, http.User.MayUse, http.RequestAborted);
}
