using AgentNet.Agents;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Cluster;

/// <summary>Returns how many tasks a program or a worker has, for autoscalers.</summary>
internal static class LoadEndpoint
{
    public static void MapLoad(this IEndpointRouteBuilder api) => api.MapTopic("cluster", Permission.Operate).MapGet("/load", GetAsync)
        .WithQuery(
            ApiParameter.Text("service", "The AgentNet:Service of a program, by default the name of its project."),
            ApiParameter.Text("agent", "Instead of a service: the name that the instances of an agent or worker share."))
        .WithSummary("Returns the number of tasks that a program has, waiting and running. Autoscalers such as KEDA can start and stop its nodes by this number.")
        .ProducesProblem(StatusCodes.Status404NotFound);

    private static async Task<LoadResource> GetAsync(HttpContext http, AgentRegistry registry, TaskClient tasks)
    {
        var query = Query.Of(http);
        var service = query.Text("service");
        var name = query.Text("agent");
        if ((service == "") == (name == ""))
            throw Query.Invalid("Name either a program, such as ?service=reports, or a worker, such as ?agent=countdown.");

        // An unknown name is an error, and not 0 tasks: an autoscaler would stop a new program before it has registered its agents.
        var agents = service == "" ? FindNamed(registry, name) : FindOfService(registry, service);
        return LoadResource.Of(agents, await tasks.GetStatisticsAsync(http.RequestAborted));
    }

    private static List<RegisteredAgent> FindNamed(AgentRegistry registry, string name) =>
        registry.View.Agents.Where(agent => agent.Name == name).ToList() is { Count: > 0 } agents
            ? agents
            : throw new AgentNetException("unknown-agent", $"No agent or worker has the name '{name}'. Start one, and it appears in `agentnet agents`.");

    private static IEnumerable<RegisteredAgent> FindOfService(AgentRegistry registry, string service)
    {
        var agents = registry.View.Agents.ToLookup(agent => agent.Service);
        if (!agents.Contains(service))
            throw new AgentNetException("unknown-service", $"There is no service '{service}'. There is {string.Join(", ", agents.Select(one => one.Key).Where(name => name != "").Order())}.");

        return agents[service];
    }
}

/// <summary>The number of tasks that a program has, waiting and running.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LoadResource(long Tasks)
{
    public static LoadResource Of(IEnumerable<RegisteredAgent> agents, Statistics statistics)
    {
        var capabilities = agents.SelectMany(agent => agent.Capabilities).ToHashSet();
        var pools = agents.Select(agent => agent.Name).ToHashSet();

        // Conversations are counted under the name of their pool.
        return new LoadResource(
            statistics.Capabilities.Where(work => capabilities.Contains(work.Name)).Sum(work => work.Queued)
            + statistics.Agents.Where(work => pools.Contains(work.Name) || pools.Contains(AgentId.PoolOf(work.Name))).Sum(work => work.Running));
    }
}
