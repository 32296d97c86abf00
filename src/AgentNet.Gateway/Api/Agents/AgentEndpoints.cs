using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using AgentNet.Common.Tenants;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Agents;
using AgentNet.Gateway.Api.People;
using AgentNet.Gateway.Cluster;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Gateway.Agents;

/// <summary>Lists agents, capabilities and conversations, and lets operators control agents.</summary>
internal static class AgentEndpoints
{
    private const int MaxSearchLength = 1000;
    private static readonly TimeSpan TimeForStatistics = TimeSpan.FromSeconds(1);
    private static readonly ApiParameter Force =
        ApiParameter.Flag("force", "Ends the running tasks of the agent. They begin again within seconds, at no cost in retries.");

    public static void MapAgents(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("agents", Permission.Operate);
        api.MapGet("/agents", FindAsync).ForTenants()
            .WithQuery([
                .. AgentFilter.Parameters,
                .. ApiParameter.Page,
                ApiParameter.Flag("watch", "Answers with server-sent events: first the current state of each agent, then every change.")])
            .WithSummary("Lists the agents that match all parameters. Without ?status only active ones, with ?status=any all. With ?watch=true the answer is a stream of events: first each agent, then every change.").Produces<AgentPageResource>();
        api.MapGet("/agents/{id}", async (string id, AgentClient agents, AgentRegistry registry, DescriptorStore descriptors, TaskClient tasks, CancellationToken stop) =>
                await DescribeAsync(agents.Find(id)[0], registry, descriptors, stop) with { Work = await FindWorkAsync(agents.Find(id)[0].Id, tasks, stop) })
            .ForTenants()
            .WithSummary("Shows an agent with its capabilities, their schemas, and statistics of its tasks.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapGet("/agents/{id}/health", async (string id, AgentClient agents, CancellationToken stop) =>
                (await agents.GetHealthAsync(id, stop)).Reverse().Select(HealthCheckResource.Of))
            .WithSummary("Lists the last 50 health checks of an agent, the newest first; none if its class has no health check.");
        api.MapPost("/agents/{name}/scale", ScaleAsync)
            .WithSummary("Sets the number of agents of a pool on all nodes together, also for later restarts. Surplus agents finish their running tasks.").Accepts<ScaleBody>("application/json");
        api.MapDelete("/agents/{name}/scale", async (string name, AgentClient agents, AgentRegistry registry, CancellationToken stop) =>
                new PoolResource(name, await agents.ResetSizeAsync(name, stop), registry.View.Agents.Count(agent => agent.Name == name)))
            .WithSummary("Takes back the size that was set for a pool. It gets the size that its program states, or else follows the cluster.");
        MapStatus("pause", AgentStatus.Inactive, "Gives an agent, or all of a pool, no new tasks until it is resumed, also after a restart. "
                + "Its running tasks go on; with ?force=true other agents do them.")
            .WithQuery(Force);
        MapStatus("drain", AgentStatus.Maintenance, "The same as pause, shown as draining: for maintenance.")
            .WithQuery(Force);
        MapStatus("resume", AgentStatus.Active, "Gives a paused or drained agent tasks again.");
        MapCommand("restart", "Starts an agent, or all of a pool, again from its memory. Its running tasks go on; with ?force=true they begin again.", (id, http, agents) =>
            agents.RestartAsync(id, Query.Of(http).Flag("force"), http.RequestAborted)).WithQuery(Force);
        MapCommand("move", "Moves an agent, or all of a pool, to another node, where it stays until that node stops. Its running tasks end where they are.", async (id, http, agents) =>
            await agents.MoveAsync(id, (await GatewayJson.ReadAsync<MoveBody>(http)).Node, http.RequestAborted)).Accepts<MoveBody>("application/json");
        api.MapGet("/capabilities", FindCapabilitiesAsync).ForTenants()
            .WithQuery([ApiParameter.Text("search", "What you want to do, in plain words."), .. ApiParameter.Page])
            .WithSummary("Lists the capabilities of the cluster by name. With ?search= and a request in plain words, the best fit comes first, with the reason.");
        api.MapGet("/conversations", FindConversationsAsync).ForTenants().ForPeople()
            .WithQuery(
                ApiParameter.Text("agent", "Only threads of this agent."),
                ApiParameter.Text("after", "The id of the last thread that the client has."),
                ApiParameter.Text("order", "id, which is the default, or newest for the thread with the latest turn first."),
                ApiParameter.Text("pageToken", "With order=newest: the pageToken of the last thread that the client has."),
                ApiParameter.PageSize)
            .WithSummary("Lists threads by id, or with ?order=newest the newest first. With ?agent, only those of one agent.");
        api.MapPost("/agents/{id}/forget", async (string id, ConversationClient conversations, CancellationToken stop) =>
                ForgottenResource.Of(id, await conversations.ForgetAndReportAsync(id, stop)))
            .ForTenants()
            .WithSummary("Deletes a thread such as writer@alice with its tasks. The answer lists what remains, such as backups.");

        RouteHandlerBuilder MapCommand(string verb, string summary, Func<string, HttpContext, AgentClient, Task<IReadOnlyList<RegisteredAgent>>> command) => api
            .MapPost($"/agents/{{id}}/{verb}", async (string id, HttpContext http, AgentClient agents, AgentRegistry registry, DescriptorStore descriptors) =>
                new AgentPageResource(await Task.WhenAll((await command(id, http, agents)).Select(agent => DescribeAsync(agent, registry, descriptors, http.RequestAborted))), null))
            .WithSummary(summary);

        RouteHandlerBuilder MapStatus(string verb, AgentStatus status, string summary) => MapCommand(verb, summary, async (id, http, agents) =>
        {
            var force = Query.Of(http).Flag("force");
            var changed = await agents.SetStatusAsync(id, status, await TaskEndpoints.ReasonAsync(http), force, http.RequestAborted);

            // The registry has the new status a moment later.
            return [.. changed.Select(agent => new RegisteredAgent(agent) { Status = status })];
        }).AcceptsReason();
    }

    private static async Task<IResult> FindAsync(HttpContext http, AgentRegistry registry, DescriptorStore descriptors)
    {
        var query = Query.Of(http);
        var filter = new AgentFilter(query, registry);
        if (query.Text("watch") == "true") return EventStream.Answer(http, WatchAsync);

        var fitting = new List<RegisteredAgent>();
        foreach (var agent in registry.View.Agents.Where(filter.Fits))
            if (await filter.FitsAsync(agent, descriptors, http.RequestAborted)) fitting.Add(agent);
        var (page, next) = query.Page(fitting.OrderBy(agent => agent.Id, StringComparer.Ordinal), agent => agent.Id);
        return GatewayJson.Answer(new AgentPageResource(await Task.WhenAll(page.Select(agent => DescribeAsync(agent, registry, descriptors, http.RequestAborted))), next));

        async IAsyncEnumerable<SseItem<string>> WatchAsync([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await foreach (var change in registry.WatchAsync(filter.Fits, cancellationToken))
            {
                if (!await filter.FitsAsync(change.Agent, descriptors, cancellationToken)) continue;

                var agent = await DescribeAsync(change.Agent, registry, descriptors, cancellationToken) with { Status = change.Status };
                yield return new SseItem<string>(JsonSerializer.Serialize(agent, GatewayJson.Options), $"agent-{change.Kind.ToString().ToLowerInvariant()}");
            }
        }
    }

    private static async Task<AgentResource> DescribeAsync(
        RegisteredAgent agent, AgentRegistry registry, DescriptorStore descriptors, CancellationToken cancellationToken) =>
        AgentResource.Of(agent, registry, await descriptors.GetAsync(agent, cancellationToken));

    /// <summary>Null while the coordinator is away.</summary>
    private static async Task<WorkResource?> FindWorkAsync(string id, TaskClient tasks, CancellationToken cancellationToken) =>
        await ClusterEndpoints.FindStatisticsAsync(tasks, TimeForStatistics, cancellationToken) is { } statistics
            ? WorkResource.Of(statistics.Agents.FirstOrDefault(agent => agent.Name == id) ?? new WorkStatistics { Name = id })
            : null;

    private static async Task<PoolResource> ScaleAsync(string name, HttpContext http, AgentClient agents, AgentRegistry registry)
    {
        var size = (await GatewayJson.ReadAsync<ScaleBody>(http)).Size;
        await agents.ScaleAsync(name, size, http.RequestAborted);
        return new PoolResource(name, size, registry.View.Agents.Count(agent => agent.Name == name));
    }

    private static async Task<CapabilityPageResource> FindCapabilitiesAsync(HttpContext http, CapabilitySearch capabilities, AgentCatalog catalog, AgentRegistry registry)
    {
        UnavailableCapabilityResource[] unavailable = [.. catalog.Unavailable.Where(one => !registry.View.Offering(one.Key).Any()).Select(one => new UnavailableCapabilityResource(one.Key, one.Value))];
        var query = Query.Of(http);
        var text = query.Text("search").Trim();
        if (text.Length > MaxSearchLength) throw Query.Invalid($"search has {text.Length} characters. Use up to {MaxSearchLength}.");
        if (text == "")
        {
            var (page, next) = query.Page(await capabilities.ListAsync(http.RequestAborted), one => one.Capability.Name, size: 100);
            return new CapabilityPageResource([.. page.Select(FoundCapabilityResource.Of)], null, next) { Unavailable = unavailable };
        }

        var (found, isByMeaning) = await capabilities.RankAsync(text, http.RequestAborted);
        return new CapabilityPageResource([.. found.Take(query.PageSize()).Select(FoundCapabilityResource.Of)], isByMeaning, null) { Unavailable = unavailable };
    }

    private static async Task<IEnumerable<ConversationResource>> FindConversationsAsync(HttpContext http, ConversationClient conversations)
    {
        var query = Query.Of(http);
        var isNewestFirst = ConversationPageToken.IsNewestFirst(query);
        if (query.Text(isNewestFirst ? "after" : "pageToken") != "") throw Query.Invalid("Use after for the order by id, and pageToken with order=newest.");
        if (isNewestFirst)
        {
            var after = ConversationPageToken.Read(query.Text("pageToken"));
            var newest = await conversations.FindNewestAsync(query.Text("agent"), after, query.PageSize(), http.RequestAborted);
            return newest.Select(one => new ConversationResource(one.Id, one.LastAt) { PageToken = ConversationPageToken.Of(one) });
        }

        var found = await conversations.FindAsync(query.Text("agent"), query.Text("after"), limit: query.PageSize(), cancellationToken: http.RequestAborted);
        return found.Select(one => new ConversationResource(one.Id, one.LastAt));
    }
}

/// <param name="Node">The name of the node that the agent moves to, such as n2.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MoveBody(string Node);

/// <summary>A page of agents. The next one starts at <see cref="NextPageToken"/>, which the last page does not have.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AgentPageResource(IReadOnlyList<AgentResource> Agents, string? NextPageToken);

/// <param name="Size">The number of agents that the pool should have.</param>
/// <param name="Agents">The number that it has now.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PoolResource(string Name, int Size, int Agents);

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ScaleBody(int Size);

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HealthCheckResource(DateTimeOffset? At, bool IsHealthy, long DurationMs, string? Description)
{
    public static HealthCheckResource Of(HealthChecked check) =>
        new(check.At.ToTime(), check.IsHealthy, check.Duration, check.Description.OrNull());
}

/// <param name="Id">The agent and the other side of the conversation, such as writer@alice.</param>
/// <param name="LastAt">The time of the last change.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConversationResource(string Id, DateTimeOffset LastAt)
{
    /// <summary>Only with order=newest: the token for the conversations after this one.</summary>
    public string? PageToken { get; init; }
}

/// <summary>A deleted conversation, and the number of turns that it had.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ForgottenResource(string AgentId, int Turns)
{
    /// <summary>The number of deleted tasks, with failed ones and sub-tasks.</summary>
    public int Tasks { get; init; }

    /// <summary>Each place that may still have its text or name, in words. Earlier versions do not list them.</summary>
    public IReadOnlyList<string>? Remains { get; init; }

    internal static ForgottenResource Of(string id, ForgetResult result) => new(id, result.Turns) { Tasks = result.Tasks, Remains = result.Remains };
}
