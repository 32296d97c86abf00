using AgentNet.Gateway.Access;
using AgentNet.Gateway.Cluster;
using AgentNet.Gateway.Http;
using AgentNet.HostedWorkers;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.Gateway.Workers;

/// <summary>Shows and controls the workers whose programs the nodes start.</summary>
internal static class HostedWorkerEndpoints
{
    private static readonly ApiParameter Force = ApiParameter.Flag("force", "Ends the programs at once. Their tasks begin again, at no cost in retries.");

    public static void MapHostedWorkers(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("workers", Permission.Operate);
        api.MapGet("/workers", async (HostedWorkerClient workers, CancellationToken stop) => await FindAsync(workers, stop))
            .WithSummary("Lists the hosted workers: those whose programs the nodes start, with each instance and why its program has ended the last time.");
        api.MapGet("/workers/{name}", async (string name, HostedWorkerClient workers, CancellationToken stop) => await FindAsync(name, workers, stop))
            .WithSummary("Shows a hosted worker with its instances.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapGet("/workers/{name}/logs", async (string name, HttpContext http, HostedWorkerClient workers) =>
                LogsResource.Of(await workers.ReadOutputAsync(name, (int)Query.Of(http).Number("limit", 100, min: 1, max: 1000), http.RequestAborted)))
            .WithQuery(ClusterEndpoints.LogLimit)
            .WithSummary("Lists the last lines that the instances of a hosted worker have printed: the newest ?limit lines of each node.").ProducesProblem(StatusCodes.Status404NotFound);
        Map(WorkerCommand.Restart, "Starts all programs of a hosted worker again, each after its running tasks.").WithQuery(Force);
        Map(WorkerCommand.Pause, "Ends all programs of a hosted worker after their running tasks. None starts until it is resumed, also after a restart.")
            .WithQuery(Force);
        Map(WorkerCommand.Resume, "Starts the programs of a paused hosted worker, and resumes its agents.");

        RouteHandlerBuilder Map(string verb, string summary) => api
            .MapPost($"/workers/{{name}}/{verb}", async (string name, HttpContext http, WorkerCommands commands, HostedWorkerClient workers) =>
            {
                await commands.SendAsync(name, verb, verb != WorkerCommand.Resume && Query.Of(http).Flag("force"), http.RequestAborted);
                return await FindAsync(name, workers, http.RequestAborted);
            })
            .WithSummary(summary).ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status409Conflict);
    }

    private static async Task<HostedWorkerResource> FindAsync(string name, HostedWorkerClient workers, CancellationToken cancellationToken)
    {
        var all = (await FindAsync(workers, cancellationToken)).Workers;
        return all.FirstOrDefault(worker => worker.Name == name) ?? throw HostedWorkerClient.Unknown(name, [.. all.Select(worker => worker.Name)]);
    }

    private static async Task<HostedWorkersResource> FindAsync(HostedWorkerClient workers, CancellationToken cancellationToken)
    {
        var (hosts, silent) = await workers.FindAsync(cancellationToken);
        var all = hosts.SelectMany(host => host.Workers, (host, worker) => (host.NodeName, Worker: worker)).GroupBy(one => one.Worker.Name).OrderBy(same => same.Key, StringComparer.Ordinal);
        return new HostedWorkersResource(
            [.. all.Select(same => new HostedWorkerResource(
                same.Key,
                same.Max(one => one.Worker.MinInstances),
                same.Max(one => one.Worker.MaxInstances),
                [.. same.SelectMany(one => one.Worker.Instances, (one, instance) => WorkerInstanceResource.Of(one.NodeName, instance))])
            {
                Paused = same.Any(one => one.Worker.Paused),
            })],
            silent);
    }
}

/// <param name="SilentNodes">Nodes that did not answer, so that their instances are missing.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HostedWorkersResource(IReadOnlyList<HostedWorkerResource> Workers, IReadOnlyList<string> SilentNodes);

/// <summary>A worker whose program the nodes start.</summary>
/// <param name="MinInstances">The smallest number of instances on all nodes together.</param>
/// <param name="MaxInstances">The largest number, when many tasks wait.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HostedWorkerResource(string Name, int MinInstances, int MaxInstances, IReadOnlyList<WorkerInstanceResource> Instances)
{
    /// <summary>Whether an operator has paused it. Its instances may still be finishing their tasks.</summary>
    public bool Paused { get; init; }
}

/// <summary>A process or container of a hosted worker, on one node.</summary>
/// <param name="State">starting (it has sent no request yet), running, paused, stopping (it finishes its tasks) or failed (it starts again after a pause).</param>
/// <param name="Number">Counts up on each node until it stops.</param>
/// <param name="ProcessorMs">The processor time of the program and all that it has started.</param>
/// <param name="Tasks">The number of tasks that it is working on.</param>
/// <param name="Agents">The agents as which it has registered.</param>
/// <param name="LastEnd">Why the program has ended the last time.</param>
/// <param name="NextStartAt">When it starts again after a failure.</param>
/// <param name="Limits">What limits its processor time and memory: "cgroup", "container", "measured" (the node watches the memory), or "none on this node".</param>
/// <param name="Container">The name of its container, if it runs in one.</param>
/// <param name="Activity">What happens before its program starts or ends, such as the download of its image.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WorkerInstanceResource(
    string Node, long Number, InstanceState State, int? ProcessId, DateTimeOffset? StartedAt, long ProcessorMs, long MemoryBytes, int Tasks,
    IReadOnlyList<string> Agents, string? LastEnd, DateTimeOffset? NextStartAt, string? Limits, string? Container = null, string? Activity = null)
{
    public static WorkerInstanceResource Of(string node, HostedInstance instance) => new(
        node, instance.Number, instance.State, instance.ProcessId == 0 ? null : instance.ProcessId, instance.StartedAt.ToTime(), instance.ProcessorTime, instance.Memory,
        instance.Tasks, instance.AgentIds, instance.LastEnd.OrNull(), instance.NextStartAt.ToTime(), instance.Limits.OrNull(),
        instance.Container.OrNull(), instance.Activity.OrNull());
}
