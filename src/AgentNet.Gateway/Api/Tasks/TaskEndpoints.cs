using AgentNet.AI.Exchanges;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Api.Events;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Http;
using AgentNet.Retries;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Tasks;

/// <summary>Submits, finds, waits for and cancels single tasks, and returns the statistics of all.</summary>
internal static class TaskEndpoints
{
    // These parameters select runs too.
    internal static readonly ApiParameter State = ApiParameter.Text("state", "One state or several, separated by commas.");
    internal static readonly ApiParameter Label = ApiParameter.Text("label", "Labels such as team=red, separated by commas.");
    internal static readonly ApiParameter[] Submitted = [ApiParameter.Time("submittedAfter"), ApiParameter.Time("submittedBefore")];

    public static void MapTasks(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("tasks", Permission.Use).ForTenants();
        api.MapPost("/tasks", SubmitAsync).ForPeople()
            .WithQuery(ApiParameter.Wait, ApiParameter.Flag("stream", "Answers with server-sent events, as GET /v1/events does."))
            .WithHeader(IdempotencyKey.Header).WithHeader(EventEndpoints.LastEventId).AuditOnlyRefusals()
            .WithSummary("Submits a task. In its input, {\"$from\":\"ID\"} stands for the result of another task, and {\"$from\":\"ID/title\"} for a part of it. The task is stored before the request is answered. ?wait waits until the task has ended. ?stream=true answers with the events of the task as server-sent events; to resume after a lost connection, repeat the request at any node with the last event in Last-Event-ID.")
            .Accepts<TaskBody>("application/json").Produces<SubmittedTask>(StatusCodes.Status201Created).Produces<TaskResource>().ProducesProblem(StatusCodes.Status422UnprocessableEntity);
        api.MapGet("/tasks", FindAsync).ForPeople()
            .WithQuery([
                State,
                ApiParameter.Text("capability", "Only tasks for this capability."),
                ApiParameter.Text("agent", "Only tasks of this agent."),
                ApiParameter.Text("person", "Only tasks of this user."),
                ApiParameter.Text("idPrefix", "Only tasks whose ids begin with this, without their sub-tasks. It never matches across tenants."),
                ApiParameter.Text("batch", "Only tasks of this batch."),
                ApiParameter.Text("run", "Only tasks of this run of a workflow."),
                ApiParameter.Text("parent", "Only sub-tasks of this task."),
                Label,
                ApiParameter.Flag("held", "Only tasks that are held until their code is corrected or they are retried. Their state is pending."),
                .. Submitted,
                .. ApiParameter.Page])
            .WithSummary("Lists open and ended tasks, newest first.");
        api.MapGet("/tasks/{id}", GetAsync).ForPeople()
            .WithQuery(ApiParameter.Wait)
            .WithSummary("Returns a task with its input and attempts. ?wait waits until it has ended.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapGet("/tasks/{id}/input", GetInputAsync).ForPeople()
            .WithSummary("Returns only the input, of any size and type, as it was submitted.");
        api.MapGet("/tasks/{id}/result", GetResultAsync).ForPeople()
            .WithSummary("Returns only the result, of any size and type.");
        api.MapPost("/tasks/{id}/priority", ChangePriorityAsync)
            .WithSummary("Changes the priority of a waiting task, from 0 to 10. Tasks with a higher priority start first.").Accepts<PriorityBody>("application/json");
        api.MapPost("/tasks/{id}/start", StartAsync)
            .WithSummary("Starts a task now that was to start later.");
        api.MapPost("/tasks/{id}/cancel", CancelAsync).ForPeople()
            .WithSummary("Cancels a task and its sub-tasks.").AcceptsReason();
        api.MapGet("/statistics", async (TaskClient tasks, TaskStore store, CancellationToken stop) =>
                StatisticsResource.Of(await tasks.GetStatisticsAsync(stop), Tenant.Current.Name == "" ? await store.GetSizeAsync(stop) : 0))
            .WithSummary("Returns totals, rates and latencies, by agent and by capability, and the size of the store.");
    }

    private static async Task<IResult> SubmitAsync(HttpContext http, TaskClient tasks, GatewayOptions options)
    {
        var query = Query.Of(http);
        var wait = query.Wait(options);
        var body = await GatewayJson.ReadAsync<TaskBody>(http);
        var request = (PersonIdentity.Of(http.User) is null ? body : body.CheckForPerson()).ToRequest(IdempotencyKey.Of(http.Request)).SubmittedBy(http.User);
        if (query.Text("stream") == "true")
        {
            // Submit before the stream begins, so that a refusal is an ordinary answer.
            var events = await tasks.RunStreamingAsync(request, EventEndpoints.ReadLastEventId(http), http.RequestAborted);
            return EventStream.Answer(http, stop => EventEndpoints.ToItemsAsync(events, fits: null, stop));
        }

        var submitted = await tasks.SubmitAsync(request, http.RequestAborted);
        return wait is null ? Answer(submitted) : GatewayJson.Answer(TaskResource.Of(await WaitAsync(submitted.Id, wait, http, tasks)));
    }

    internal static IResult Answer(SubmittedTask submitted) =>
        GatewayJson.Answer(submitted, submitted.Existing ? StatusCodes.Status200OK : StatusCodes.Status201Created);

    private static async Task<TaskPageResource> FindAsync(HttpContext http, TaskClient tasks, RetryClient retries)
    {
        var find = ReadFilters(Query.Of(http));
        var found = await tasks.FindAsync(find, http.RequestAborted);
        var retried = await retries.FindRetriesAsync(found, http.RequestAborted);
        return new TaskPageResource(
            [.. found.Select(task => TaskResource.Of(task) with
            {
                RetriedAs = retried.GetValueOrDefault(task.Request.Id)?.Request.Id,
                Title = http.User.MayUse(task.Request.Capability) ? TaskTitle.Of(task.Request) : null,
            })],
            found.Count < find.Limit ? null : $"{found[^1].Number}");
    }

    private static async Task<TaskResource> GetAsync(string id, HttpContext http, TaskClient tasks, RetryClient retries, GatewayOptions options)
    {
        var task = await WaitAsync(id, Query.Of(http).Wait(options), http, tasks);
        var input = http.User.MayUse(task.Request.Capability) ? task.Request.Input : null;
        return TaskResource.Of(task) with
        {
            Input = RawJson.Of(input),
            InputPath = input is null ? null : $"/v1/tasks/{Uri.EscapeDataString(task.Request.Id)}/input",
            HeldSubTask = await FindHeldSubTaskAsync(task, tasks, http.RequestAborted),
            RetriedAs = (await retries.FindRetriesAsync([task], http.RequestAborted)).GetValueOrDefault(task.Request.Id)?.Request.Id,
        };
    }

    /// <summary>Looks only while the time of the task is paused, which a sub-task that sleeps does to it.</summary>
    internal static async Task<string?> FindHeldSubTaskAsync(TaskInfo task, TaskClient tasks, CancellationToken cancellationToken) =>
        task is { EndedAt: 0, PausedSince: > 0, IsHeld: false }
        && await tasks.FindAsync(new FindTasks { BelowIds = { task.Request.Id }, Held = true, Limit = 1 }, cancellationToken) is [{ IsHeld: true } held]
            ? held.Request.Id
            : null;

    /// <summary>A client with a list of capabilities, such as a worker, reads only the inputs of those.</summary>
    private static async Task<IResult> GetInputAsync(string id, HttpContext http, TaskClient tasks, PayloadStore payloads)
    {
        var request = (await tasks.GetAsync(id, http.RequestAborted)).Request;
        http.User.RequireCapability(request.Capability);
        return Results.Bytes(await payloads.ReadAsync(request.Input, http.RequestAborted), request.Input?.ContentType.OrNull() ?? "application/json");
    }

    internal static FindTasks ReadFilters(Query query) => new()
    {
        States = { query.Words<TaskState>("state") },
        Capability = query.Text("capability"),
        Agent = query.Text("agent"),
        Person = query.Text("person"),
        IdPrefix = query.Text("idPrefix"),
        BatchId = query.Text("batch"),
        ParentId = query.Text("run") + query.Text("parent"),
        Labels = { query.List("label").Select(ReadLabel) },
        Held = query.Flag("held"),
        SubmittedAfter = query.Time("submittedAfter"),
        SubmittedBefore = query.Time("submittedBefore"),
        BeforeNumber = query.Number("pageToken", 0),
        Limit = query.PageSize(),
    };

    /// <summary>"name:value" or "name=value". The value may contain both characters.</summary>
    private static string ReadLabel(string label)
    {
        var end = label.AsSpan().IndexOfAny(':', '=');
        return end < 0 ? label : $"{label[..end]}={label[(end + 1)..]}";
    }

    /// <summary>Waits until a task has ended or the time is over, and returns it.</summary>
    internal static async Task<TaskInfo> WaitAsync(string id, TimeSpan? time, HttpContext http, TaskClient tasks)
    {
        await Waiting.ForAsync(http, time, stop => tasks.WaitAsync(id, stop));
        return await tasks.GetAsync(id, http.RequestAborted);
    }

    internal static async Task<IResult> GetResultAsync(string id, TaskClient tasks, PayloadStore payloads, CancellationToken stop)
    {
        var task = await tasks.GetAsync(id, stop);
        Tenant.Current.Key?.RequireResult(task.Request);
        return task.Result is { } result
            ? Results.Bytes(await payloads.ReadAsync(result, stop), result.ContentType == "" ? "application/json" : result.ContentType)
            : throw new AgentNetException("no-result", $"Task '{id}' is {task.State} and has no result.");
    }

    private static async Task<TaskResource> ChangePriorityAsync(string id, HttpContext http, TaskClient tasks)
    {
        await tasks.ChangePriorityAsync(id, (await GatewayJson.ReadAsync<PriorityBody>(http)).Priority, http.RequestAborted);
        return TaskResource.Of(await tasks.GetAsync(id, http.RequestAborted));
    }

    private static async Task<TaskResource> StartAsync(string id, TaskClient tasks, CancellationToken stop)
    {
        await tasks.StartAsync(id, stop);
        return TaskResource.Of(await tasks.GetAsync(id, stop));
    }

    internal static async Task<CancelledResource> CancelAsync(string id, HttpContext http, TaskClient tasks)
    {
        // Throws if there is no such task.
        await tasks.GetAsync(id, http.RequestAborted);
        return new CancelledResource(id, await tasks.CancelAsync(new CancelTasks { TaskId = id, Reason = await ReasonAsync(http) }, http.RequestAborted));
    }

    /// <summary>Declares an optional body with a reason. Without "*/*", requests without a body would not match this path.</summary>
    internal static RouteHandlerBuilder AcceptsReason(this RouteHandlerBuilder endpoint) =>
        endpoint.Accepts<CancelBody>(isOptional: true, "application/json", "*/*");

    internal static async Task<string> ReasonAsync(HttpContext http) =>
        http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true } ? (await GatewayJson.ReadAsync<CancelBody>(http)).Reason ?? "" : "";
}

/// <summary>A page of tasks. <see cref="NextPageToken"/> is null on the last page.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TaskPageResource(IReadOnlyList<TaskResource> Tasks, string? NextPageToken);

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PriorityBody(int Priority);

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CancelBody(string? Reason = null);

/// <summary>The number of tasks that were cancelled. Tasks that had ended before do not count.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CancelledResource(string Id, int Cancelled);
