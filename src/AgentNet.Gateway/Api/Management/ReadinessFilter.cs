using AgentNet.Common;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace AgentNet.Gateway.Api.Management;

/// <summary>Answers probes that find the node starting, waiting, resting or leaving. That is normal, but ASP.NET Core would log an error for each.</summary>
internal sealed class ReadinessFilter(
    [OfNode] ActorSystem system, NodeHealthCheck node, CoordinatorHealthCheck coordinator, TimeProvider clock) : IEndpointFilter
{
    private static readonly TimeSpan TimeToStart = TimeSpan.FromMinutes(1);

    private long _started = clock.GetTimestamp();

    private bool IsStartingOrLeaving =>
        clock.GetElapsedTime(_started) < TimeToStart
        || NodeFitness.Of(system) is { IsStopping: true } or { HasSteppedAside: true }
        || CoordinatedShutdown.Get(system).ShutdownReason is not null
        || Akka.Cluster.Cluster.Get(system).SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting;

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        if (NodeWait.Of(system).IsWaiting) _started = clock.GetTimestamp();
        if (!IsStartingOrLeaving) return await next(context);

        foreach (var check in (IHealthCheck[])[node, coordinator])
        {
            var result = await check.CheckHealthAsync(new HealthCheckContext(), context.HttpContext.RequestAborted);
            if (result.Status == HealthStatus.Unhealthy) return Results.Text($"{result.Status} {result.Description}", statusCode: StatusCodes.Status503ServiceUnavailable);
        }

        return await next(context);
    }
}
