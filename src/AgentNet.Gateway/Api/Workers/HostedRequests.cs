using AgentNet.Audit;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.HostedWorkers;

namespace AgentNet.Gateway.Api.Workers;

/// <summary>
/// Sees the requests of hosted workers before all middleware of the application. It adds their <see cref="WorkerInstance"/> as a feature,
/// takes them as signs of life, and confines sandboxes to the protocol of workers.
/// </summary>
internal sealed class HostedRequests(AgentNetOptions options, MappedRoutes mapped) : IStartupFilter
{
    public const string RejectedAction = "workers.sandbox";

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        if (options.HostedWorkers.Count > 0) app.Use(application => Wrap(application, app.ApplicationServices));
        next(app);
    };

    private RequestDelegate Wrap(RequestDelegate application, IServiceProvider services)
    {
        var (host, server) = (services.GetRequiredService<WorkerHost>(), services.GetRequiredService<SandboxServer>());
        host.OpenSandboxServer = () => server.OpenAsync(http => Find(http) is { IsSandbox: true } instance
            ? ServeAsync(http, instance, application)
            : ProblemFilter.ToDetails(new Problem("sign-in-required", "Send 'Authorization: Bearer KEY' with the value of AGENTNET_KEY.")).ExecuteAsync(http));
        return http => Find(http) is { } instance ? ServeAsync(http, instance, application) : application(http);

        WorkerInstance? Find(HttpContext http) => host.Find(AccessHandler.KeyOf(http.Request));
    }

    private async Task ServeAsync(HttpContext http, WorkerInstance instance, RequestDelegate application)
    {
        // The request keeps its identity if the instance ends meanwhile. A node without keys would otherwise give it full access.
        http.Features.Set(instance);
        var watch = instance.Watch;
        watch.BeginRequest();
        if (!IsProtocol(http.Request))
        {
            // A stream of events stays open while its reader hangs, so only its beginning is a sign of life.
            watch.EndRequest(hasNodeFailed: false);
            await (instance.IsSandbox ? RejectAsync(http, instance) : application(http));
            return;
        }

        var status = StatusCodes.Status500InternalServerError;
        try
        {
            await application(http);
            status = http.Response.StatusCode;
        }
        finally
        {
            // A program gives up a request if the node is slow. The node gives up a WebSocket if the program is.
            var wasGivenUp = http.RequestAborted.IsCancellationRequested;
            var hasFailed = wasGivenUp || status is >= StatusCodes.Status500InternalServerError or StatusCodes.Status429TooManyRequests;
            watch.EndRequest(hasFailed && http.Response.StatusCode != StatusCodes.Status101SwitchingProtocols);
        }
    }

    private bool IsProtocol(HttpRequest request) =>
        request.Path.StartsWithSegments($"{mapped.Prefix}/v1", out var rest) && (request.Method, rest.Value?.Split('/')) is
            ("GET", ["", "work"] or ["", "agents", _, "connect"])
            or ("POST", ["", "agents"] or ["", "work", _, _])
            or ("DELETE", ["", "agents", _]);

    private static Task RejectAsync(HttpContext http, WorkerInstance instance)
    {
        var problem = new Problem(
            "not-allowed",
            $"{instance.Worker} runs in a sandbox, and may only register, fetch tasks and report on them. "
            + $"If you trust its code, set AgentNet:HostedWorkers:{instance.Worker}:Sandbox=false.");
        var client = new KnownClient(instance.Worker, new ClientOptions { Role = Roles.Worker }).ToPrincipal();
        http.RequestServices.GetRequiredService<AuditLog>().Record(client, RejectedAction, instance.Worker, problem.Code);
        return ProblemFilter.ToDetails(problem).ExecuteAsync(http);
    }
}
