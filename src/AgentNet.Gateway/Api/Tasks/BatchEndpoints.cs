using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Gateway.Api.Tasks;

/// <summary>Batches: many tasks under one id.</summary>
internal static class BatchEndpoints
{
    private const int MaxTasks = 10_000;

    public static void MapBatches(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("batches", Permission.Use).ForTenants();
        api.MapPost("/batches", SubmitAsync)
            .WithHeader(IdempotencyKey.Header).AuditOnlyRefusals()
            .WithSummary("Submits tasks, all of them or none.")
            .Accepts<BatchBody>("application/json").Produces<SubmittedBatchResource>(StatusCodes.Status201Created).ProducesProblem(StatusCodes.Status422UnprocessableEntity);
        api.MapGet("/batches/{id}", GetAsync)
            .WithQuery(ApiParameter.Wait, ApiParameter.Text("for", "How many tasks to wait for: all, any or a number."))
            .WithSummary("Returns the tasks of a batch that have ended. ?wait waits until all have ended, or as many as ?for says: all, any or a number.");
        api.MapPost("/batches/{id}/cancel", async (string id, HttpContext http, TaskClient tasks) =>
                new CancelledResource(id, await tasks.CancelAsync(new CancelTasks { BatchId = id, Reason = await TaskEndpoints.ReasonAsync(http) }, http.RequestAborted)))
            .WithSummary("Cancels every task of the batch that has not ended.").AcceptsReason();
    }

    private static async Task<IResult> SubmitAsync(HttpContext http, TaskClient tasks)
    {
        var body = await GatewayJson.ReadAsync<BatchBody>(http);
        if (body.Tasks.Count is 0 or > MaxTasks)
            throw new AgentNetException("invalid-request", $"The batch has {body.Tasks.Count} tasks. Submit 1 to {MaxTasks} at once.");

        // The ids of the tasks depend on that of the batch, so a repeated batch contains the same tasks.
        var key = IdempotencyKey.Of(http.Request);
        var id = body.Id ?? (key == "" ? Guid.CreateVersion7().ToString("n") : key);
        var requests = body.Tasks.Select((task, index) => task.ToRequest(TaskIds.Below(id, index)).SubmittedBy(http.User)).ToList();
        foreach (var request in requests) request.BatchId = id;
        var submitted = await tasks.SubmitAsync(requests, http.RequestAborted);
        var status = submitted.All(task => task.Existing) ? StatusCodes.Status200OK : StatusCodes.Status201Created;
        return GatewayJson.Answer(new SubmittedBatchResource(id, [.. submitted]), status);
    }

    private static async Task<BatchResource> GetAsync(string id, HttpContext http, TaskClient tasks, GatewayOptions options)
    {
        var query = Query.Of(http);
        var wanted = query.Text("for") switch { "" or "all" => int.MaxValue, "any" => 1, _ => query.Number("for", 0, max: MaxTasks) };
        var all = await FindAsync(id, tasks, http.RequestAborted);
        if (query.Wait(options) is { } wait)
        {
            await Waiting.ForAsync(http, wait, async stop =>
            {
                var ended = 0;
                await foreach (var _ in Task.WhenEach(all.Select(task => tasks.WaitAsync(task.Request.Id, stop))))
                    if (++ended >= wanted) break;
            });
            all = await FindAsync(id, tasks, http.RequestAborted);
        }

        var finished = all.Where(task => task.EndedAt > 0).OrderBy(task => task.EndedAt).Select(TaskResource.Of).ToList();
        return new BatchResource(id, all.Count, finished.Count, [.. all.Select(task => task.Request.Id)], finished);
    }

    private static async Task<IReadOnlyList<TaskInfo>> FindAsync(string id, TaskClient tasks, CancellationToken cancellationToken)
    {
        var found = await tasks.FindAsync(new FindTasks { BatchId = id, Limit = MaxTasks }, cancellationToken);
        return found.Count > 0
            ? [.. found.Reverse()]
            : throw new AgentNetException("unknown-task", $"There is no batch '{id}'. Ended tasks are kept only for a while.");
    }
}

/// <summary>Tasks that are accepted together or not at all. They may depend on each other.</summary>
internal sealed record BatchBody(IReadOnlyList<TaskBody> Tasks, string? Id = null);

/// <summary>A batch, with its ended tasks in the order in which they ended.</summary>
internal sealed record BatchResource(string Id, int Total, int Finished, IReadOnlyList<string> TaskIds, IReadOnlyList<TaskResource> Ended);

internal sealed record SubmittedBatchResource(string Id, IReadOnlyList<SubmittedTask> Tasks);
