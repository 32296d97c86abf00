using AgentNet.Gateway.Access;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Outbound.Connections;
using AgentNet.Gateway.Workers;
using AgentNet.HostedWorkers;
using AgentNet.Workers;
using AgentNet.Workers.Operations;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>The protocol of workers, which run outside of the nodes and fetch their tasks by HTTP: see docs/reference/worker-protocol.md.</summary>
internal static class WorkEndpoints
{
    private const string StoppingHeader = "AgentNet-Stopping";

    private static readonly TimeSpan TimeToAnswer = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestOperationWait = TimeSpan.FromSeconds(10);

    // When a worker hangs, the connection ends, and with it the renewal of its leases.
    private static readonly WebSocketAcceptContext Connection = new() { KeepAliveInterval = TimeSpan.FromSeconds(3), KeepAliveTimeout = TimeSpan.FromSeconds(6) };

    public static void AddWorkTokens(this IServiceCollection services) => services.AddSingleton<SecretStore>().AddSingleton<WorkTokens>();

    public static void AddHostedRequests(this IServiceCollection services) =>
        services.AddSingleton<SandboxServer>().AddSingleton<IStartupFilter, HostedRequests>();

    public static void MapWorkers(this IEndpointRouteBuilder routes)
    {
        var agents = routes.MapTopic("workers", Permission.Work);
        agents.MapPost("/agents", IntroduceAsync)
            .WithSummary("Registers a worker: an agent that runs outside of the nodes. With an endpoint it is a service that is called for each task. Repeating the request is safe.")
            .Accepts<WorkerBody>("application/json").ProducesProblem(StatusCodes.Status422UnprocessableEntity);
        agents.MapDelete("/agents/{id}", LeaveAsync)
            .WithSummary("Removes a worker. It may still finish the tasks that it has fetched.").Produces(StatusCodes.Status204NoContent);
        agents.MapGet("/agents/{id}/connect", ConnectAsync).Requires(Permission.Work)
            .WithSummary("Opens a WebSocket over which a worker gets its tasks as soon as there are any.");

        // Ended tasks are in the audit log anyway.
        var api = agents.MapGroup("").AuditOnlyRefusals().WithMetadata(new BodyLimit.Exemption()).AddEndpointFilter(OversizedReports.RefuseAsync);
        api.MapGet("/work", FetchAsync).Requires(Permission.Work)
            .WithQuery(
                ApiParameter.Text("agent", "The id of the worker, such as shouter-1."),
                ApiParameter.Text("capability", "What the worker can do, separated by commas."),
                ApiParameter.Wait)
            .WithSummary("Returns the next task of the worker ?agent, or 204 if there is none. With ?wait the answer waits for a task. With ?capability the worker need not register first.")
            .Produces<FetchedTask>().Produces(StatusCodes.Status204NoContent).ProducesProblem(StatusCodes.Status404NotFound);
        api.MapPost("/work/{token}/operations", RunOperationAsync)
            .WithSummary("Begins a step, sub-task, wait or race of a task, or returns its outcome from the task's history. Repeating the request is safe.")
            .Accepts<OperationBody>("application/json").ProducesProblem(StatusCodes.Status409Conflict);
        Map(WorkerReport.Complete, "Ends a task with its result: the body, any JSON.").Accepts<object>(isOptional: true, "application/json", "*/*");
        Map(WorkerReport.Fail, "Reports that the worker could not do the task. It is retried, unless the failure is permanent.").Accepts<FailureBody>("application/json");
        Map(WorkerReport.Decline, "Declines the task. It goes to another agent at no cost in retries; when all have declined, it fails.").Accepts<DeclineBody>("application/json");
        Map(WorkerReport.Sleep, "Lets the task sleep for a time, or until signals arrive, at no cost in retries. Then a worker of the same name gets it again, with what this one wants to remember.").Accepts<SleepBody>("application/json");
        Map(WorkerReport.Progress, "Reports the progress of a task and parts of its result. It also renews the lease.").Accepts<ReportBody>("application/json");
        Map(WorkerReport.Renew, "Renews the lease of a task. Without that for 20 s, the task is given to another agent.").Accepts<object>(isOptional: true, "application/json", "*/*");
        Map(WorkerReport.Warn, "Reports a mistake in the code of a task. The task gets a warning, or is held.").Accepts<WarningBody>("application/json");

        RouteHandlerBuilder Map(string verb, string summary) => api
            .MapPost($"/work/{{token}}/{verb}", async (string token, HttpContext http, WorkerClient workers, WorkerOperations operations, WorkTokens tokens) =>
            {
                var hasBody = http.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true };
                var work = tokens.Read(token, http.User.WorkerOwner());
                var body = hasBody ? await GatewayJson.ReadAsync<RawJson>(http) : null;
                await WorkerReport.SendAsync(verb, work, body, workers.For(http), operations, http.RequestAborted);
                return Results.NoContent();
            })
            .WithSummary(summary).Produces(StatusCodes.Status204NoContent).ProducesProblem(StatusCodes.Status409Conflict);
    }

    private static async Task<AgentResource> IntroduceAsync(HttpContext http, ServiceClient services, AgentRegistry registry)
    {
        var body = await GatewayJson.ReadAsync<WorkerBody>(http);

        // WorkerRules reports missing fields.
        body = body with { Id = body.Id ?? "", Capabilities = body.Capabilities ?? [] };
        var descriptor = body.ToDescriptor();
        foreach (var capability in descriptor.Capabilities) http.User.RequireCapability(capability.Name);
        return AgentResource.Of(await services.IntroduceAsync(body, http.User.WorkerOwner(), FindInstance(http), http.RequestAborted), registry, descriptor);
    }

    private static async Task<IResult> LeaveAsync(string id, HttpContext http, WorkerClient workers, ServiceClient services)
    {
        var own = workers.As(http.User.WorkerOwner());
        own.RequireOwn(id);
        await services.ForgetAsync(id, http.RequestAborted);
        await own.LeaveAsync(id, http.RequestAborted);
        return Results.NoContent();
    }

    private static async Task<IResult> FetchAsync(HttpContext http, WorkerClient all, WorkTokens tokens, AgentRegistry registry, PayloadStore payloads, GatewayOptions options)
    {
        // Any website can make a browser send a GET request, although it cannot read the answer.
        if (http.Request.Headers["Sec-Fetch-Site"].ToString() is not ("" or "none" or "same-origin"))
            throw new AgentNetException("origin-refused", "The request comes from a page of another website. Fetch tasks from a program, or from a page of this node.");

        var query = Query.Of(http);
        var (wait, capabilities) = (query.Wait(options) ?? TimeSpan.Zero, query.List("capability").ToList());
        var id = query.Text("agent") is { Length: > 0 } given ? given
            : capabilities.Count > 0 ? $"{capabilities[0]}-{FindInstance(http)?.Id ?? "1"}"
            : throw Query.Invalid("The worker is missing. Name it with ?agent=shouter-1, or what it can do with ?capability=shout.");
        var (client, known) = (http.User.WorkerOwner(), registry.View.Find(id));
        foreach (var capability in capabilities.Concat(known?.Capabilities ?? [])) http.User.RequireCapability(capability);

        var workers = all.For(http);
        if (known is { IsWorker: true } && capabilities.Except(known.Capabilities).Any()) await IntroduceAsync();

        // A node that stops answers at once, so that its workers continue at another one.
        RunAttempt? run = null;
        await Waiting.ForAsync(http, wait + TimeToAnswer, async stop =>
        {
            try
            {
                run = await workers.FetchAsync(id, wait, stop);
            }
            catch (AgentNetException refused) when (refused.Code == "unknown-agent" && capabilities.Count > 0)
            {
                await IntroduceAsync();
                run = await workers.FetchAsync(id, wait, stop);
            }
        });

        // A hosted worker begins no further step, so that it has all the time for those that are running.
        if (run is null && FindInstance(http) is { IsNodeStopping: true }) http.Response.Headers[StoppingHeader] = "true";
        return run is null
            ? Results.NoContent()
            : GatewayJson.Answer(tokens.Describe(run, await payloads.ReadAsync(run.Task.Input, http.RequestAborted), client));

        Task IntroduceAsync() => workers.IntroduceAsync(
            id, new WorkerBody(id, capabilities.ConvertAll(name => new CapabilityResource(name, null, null, null))).ToDescriptor(), http.RequestAborted);
    }

    private static async Task<OperationResource> RunOperationAsync(
        string token, HttpContext http, WorkerClient workers, WorkerOperations operations, WorkTokens tokens, IHostApplicationLifetime lifetime)
    {
        var work = tokens.Read(token, http.User.WorkerOwner());
        var body = await GatewayJson.ReadAsync<OperationBody>(http);

        // A node that stops answers at once, so that its workers continue at another one.
        using var stopWaiting = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        if (body.Wait) stopWaiting.CancelAfter(LongestOperationWait);
        else await stopWaiting.CancelAsync();
        return OperationResource.Of(await operations.RunAsync(workers.For(http), work, body.ToOperation(http.User), stopWaiting.Token, http.RequestAborted));
    }

    private static async Task ConnectAsync(
        string id, HttpContext http, WorkerClient workers, WorkerOperations operations, WorkTokens tokens, AgentRegistry registry, PayloadStore payloads)
    {
        if (!http.WebSockets.IsWebSocketRequest)
            throw new AgentNetException("invalid-request", "This path takes only WebSocket connections. To fetch tasks by plain HTTP, use GET /v1/work.");

        foreach (var capability in registry.View.Find(id)?.Capabilities ?? []) http.User.RequireCapability(capability);
        using var socket = await http.WebSockets.AcceptWebSocketAsync(Connection);
        var stopping = http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, stopping);
        await new WorkerSocket(id, http.User.WorkerOwner(), socket, workers.For(http), operations, tokens, payloads).RunAsync(stop.Token);
    }

    private static WorkerClient For(this WorkerClient workers, HttpContext http) => workers.As(http.User.WorkerOwner()).For(FindInstance(http));

    private static WorkerInstance? FindInstance(HttpContext http) => http.Features.Get<WorkerInstance>();
}
