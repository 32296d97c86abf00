using System.Text.Json.Nodes;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;
using AgentNet.Retries;
using AgentNet.Workflows;

namespace AgentNet.Gateway.Workflows;

/// <summary>Runs of workflows. Each run is a task, so /tasks and /events include it too.</summary>
internal static class WorkflowEndpoints
{
    public static void MapWorkflows(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("workflows", Permission.Use).ForTenants();
        api.MapPost("/workflows", SubmitAsync)
            .WithHeader(IdempotencyKey.Header).AuditOnlyRefusals()
            .WithSummary("Runs a workflow that AgentNet includes, or the definition in the request.")
            .Accepts<WorkflowBody>("application/json").Produces<SubmittedTask>(StatusCodes.Status201Created).ProducesProblem(StatusCodes.Status422UnprocessableEntity);
        api.MapGet("/workflows", FindAsync)
            .WithQuery([TaskEndpoints.State, TaskEndpoints.Label, .. TaskEndpoints.Submitted, .. ApiParameter.Page])
            .WithSummary("Lists the runs, newest first.");
        api.MapGet("/workflows/{id}", GetAsync)
            .WithQuery(ApiParameter.Wait)
            .WithSummary("Returns a run with its stages. ?wait waits until it has ended.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapGet("/workflows/{id}/result", TaskEndpoints.GetResultAsync)
            .WithSummary("Returns only the result.");
        api.MapPost("/workflows/{id}/cancel", TaskEndpoints.CancelAsync)
            .WithSummary("Cancels a run with all its tasks.").AcceptsReason();
    }

    private static async Task<IResult> SubmitAsync(HttpContext http, TaskClient tasks)
    {
        var body = await GatewayJson.ReadAsync<WorkflowBody>(http);
        var workflow = Read(body);

        // Without an id, each request starts a new run.
        var key = IdempotencyKey.Of(http.Request);
        var id = body.RunId ?? (key == "" ? $"{workflow.Name}-{Guid.CreateVersion7():n}" : key);
        var request = workflow.ToTask(id, workflow.Fit(body.Inputs?.ToDictionary() ?? []));
        request.Labels.Add((body.Labels ?? new Dictionary<string, string>()).Select(label => $"{label.Key}={label.Value}"));
        (request.Only, request.StartAt) = (CapabilityList.Of(body.Only), body.StartAt.ToMilliseconds());
        request.Region = body.Region ?? "";
        return TaskEndpoints.Answer(await tasks.SubmitAsync(request.SubmittedBy(http.User), http.RequestAborted));
    }

    private static WorkflowFile Read(WorkflowBody body) => body switch
    {
        { Workflow: { } name, Definition: null } => ReadyWorkflows.Find(name)
            ?? throw new AgentNetException("unknown-workflow", $"There is no workflow '{name}'. Use one of {string.Join(", ", ReadyWorkflows.Names)}."),
        { Workflow: null, Definition: { } text } => WorkflowFile.Parse(text, "definition"),
        _ => throw new AgentNetException("invalid-request", "Give either 'workflow', the name of one, or 'definition', the text of one."),
    };

    private static async Task<RunPageResource> FindAsync(HttpContext http, TaskClient tasks)
    {
        var find = TaskEndpoints.ReadFilters(Query.Of(http));
        find.Capability = WorkflowAgent.Capability;
        var found = await tasks.FindAsync(find, http.RequestAborted);
        return new RunPageResource([.. found.Select(RunResource.Of)], found.Count < find.Limit ? null : $"{found[^1].Number}");
    }

    private static async Task<RunResource> GetAsync(string id, HttpContext http, TaskClient tasks, RetryClient retries, GatewayOptions options)
    {
        var task = await TaskEndpoints.WaitAsync(id, Query.Of(http).Wait(options), http, tasks);
        if (task.Request.Capability != WorkflowAgent.Capability)
            throw new AgentNetException("unknown-task", $"'{id}' is not the run of a workflow. See it with `agentnet task {id}`.");

        return RunResource.Of(task) with
        {
            RetriedAs = (await retries.FindRetriesAsync([task], http.RequestAborted)).GetValueOrDefault(task.Request.Id)?.Request.Id,
            HeldSubTask = await TaskEndpoints.FindHeldSubTaskAsync(task, tasks, http.RequestAborted),
        };
    }
}

/// <summary>A page of runs. <see cref="NextPageToken"/> is null on the last page.</summary>
internal sealed record RunPageResource(IReadOnlyList<RunResource> Runs, string? NextPageToken);

/// <summary>
/// A request to run a workflow: either one that AgentNet includes, or a definition in YAML or JSON. The same request with the
/// same id is the same run.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WorkflowBody(
    string? Workflow = null, string? Definition = null, JsonObject? Inputs = null, string? RunId = null, IReadOnlyDictionary<string, string>? Labels = null)
{
    /// <summary>The only region in which the stages and their sub-tasks may run.</summary>
    public string? Region { get; init; }

    /// <summary>All capabilities that agents may use while they work on the stages. The stages themselves are not limited.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>The run does not start before this time. A time in the past starts it at once.</summary>
    public DateTimeOffset? StartAt { get; init; }
}

/// <summary>The progress of a stage, in numbers of tasks. The ids of its tasks are RUN.STAGE, or RUN.STAGE.0 and so on for a map.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StageResource(string Id, string? Name, StageState State, int Total, int Completed, int Failed, int Running, Problem? Problem)
{
    /// <summary>When a stage that waits ends at the latest.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The signal for which the stage waits, such as "payment/17".</summary>
    public string? Signal { get; init; }

    /// <summary>The limit for which further tasks of the stage wait.</summary>
    public string? WaitsFor { get; init; }

    public static StageResource Of(StageStatus stage) => new(
        stage.Id, stage.Name.OrNull(), stage.State, stage.Total, stage.Completed, stage.Failed, stage.Running, stage.Problem)
    { Until = stage.Until, Signal = stage.Signal, WaitsFor = stage.WaitsFor };
}
