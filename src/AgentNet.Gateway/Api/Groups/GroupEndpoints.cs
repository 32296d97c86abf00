using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Messaging;
using AgentNet.Gateway.Tasks;
using AgentNet.Groups;

namespace AgentNet.Gateway.Groups;

/// <summary>Groups of agents, which get messages together.</summary>
internal static class GroupEndpoints
{
    public static void MapGroups(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("groups", Permission.Use).ForTenants().AddEndpointFilter(HideBidsFromEarlierCommandsAsync);
        api.MapGet("/groups", ListAsync)
            .WithQuery(ApiParameter.PageSizeOrAll, ApiParameter.Text("after", "The id of the last group of the previous page."))
            .WithSummary("Lists the groups in the order of their ids, without their histories.");
        api.MapGet("/groups/{id}", async (string id, GroupClient groups, CancellationToken stop) => GroupResource.Of(await groups.GetAsync(id, stop)))
            .WithSummary("Returns a group with its history, also after its end.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapPost("/groups", CreateAsync)
            .WithSummary("Creates a group. With capabilities it is a collaboration: able agents are invited, and replaced when they are lost.").Accepts<GroupBody>("application/json");
        api.MapPost("/groups/{id}/join/{agent}", async (string id, string agent, GroupClient groups, CancellationToken stop) =>
                GroupResource.Of(await groups.JoinAsync(id, agent, stop)))
            .WithSummary("Adds an agent to a group.");
        api.MapPost("/groups/{id}/leave/{agent}", async (string id, string agent, HttpContext http, GroupClient groups) =>
                GroupResource.Of(await groups.LeaveAsync(id, agent, await TaskEndpoints.ReasonAsync(http), http.RequestAborted)))
            .WithSummary("Removes an agent from a group.").AcceptsReason();
        api.MapPost("/groups/{id}/end", async (string id, HttpContext http, GroupClient groups) =>
                GroupResource.Of(await groups.EndAsync(id, await TaskEndpoints.ReasonAsync(http), http.RequestAborted)))
            .WithSummary("Ends a group. Its history can still be read.").AcceptsReason();
        api.MapPost("/groups/{id}/messages", SendAsync)
            .WithHeader(IdempotencyKey.Header).AuditOnlyRefusals()
            .WithSummary("Sends a message to all members but the sender, and answers with the replies. A member whose reply has a problem has not received the message, or has failed to handle it.")
            .Accepts<MessageBody>("application/json");
        api.MapPut("/groups/{id}/state/{key}", SetStateAsync)
            .WithSummary("Stores a value in the state of a group. Null deletes the key.").Accepts<GroupValueBody>("application/json");
        routes.MapCalls();
    }

    /// <summary>
    /// The commands of releases 0.2a and 0.2b fail on a change that they do not know. They send neither User-Agent nor Accept, so such requests get
    /// the bids only in <see cref="GroupResource.Calls"/>.
    /// </summary>
    private static async Task<IEnumerable<GroupResource>> ListAsync(HttpContext http, GroupClient groups)
    {
        var query = Query.OfAny(http);
        return (await groups.ListAsync(query.Text("after"), query.PageSize(int.MaxValue), http.RequestAborted)).Select(GroupResource.Of);
    }

    private static async ValueTask<object?> HideBidsFromEarlierCommandsAsync(EndpointFilterInvocationContext call, EndpointFilterDelegate next)
    {
        var answer = await next(call);
        return answer is GroupResource { History: { } history } group && call.HttpContext.Request.Headers is { UserAgent.Count: 0, Accept.Count: 0 }
            ? group with { History = [.. history.Where(happened => happened.Change <= GroupChange.Ended)] }
            : answer;
    }

    private static async Task<IEnumerable<MessageResource>> SendAsync(string id, HttpContext http, GroupClient groups)
    {
        var body = await GatewayJson.ReadAsync<MessageBody>(http);
        var message = body.ToMessage(http);
        return body.Durable == true
            ? (await groups.SendDurableAsync(id, message, http.RequestAborted)).Select(member => new MessageResource(message.Id, member))
            : (await groups.SendAsync(id, message, http.RequestAborted)).Select(MessageResource.Of);
    }

    private static async Task<GroupResource> SetStateAsync(string id, string key, HttpContext http, GroupClient groups)
    {
        var body = await GatewayJson.ReadAsync<GroupValueBody>(http);
        return GroupResource.Of(await groups.SetStateAsync(id, key, body.Value is null ? null : JsonElement.Parse(body.Value.Utf8.Span), http.RequestAborted));
    }

    private static async Task<GroupResource> CreateAsync(HttpContext http, GroupClient groups)
    {
        var body = await GatewayJson.ReadAsync<GroupBody>(http);
        return GroupResource.Of(await groups.CreateAsync(body.Id ?? "", body.Purpose ?? "", body.Capabilities, http.RequestAborted));
    }
}

/// <summary>A group to create. With required capabilities it is a collaboration; a capability may be required several times.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupBody(string Id, string? Purpose = null, IReadOnlyList<string>? Capabilities = null);

/// <summary>A value for the state of a group.</summary>
internal sealed record GroupValueBody(RawJson? Value = null);

/// <summary>A member of a group, and the required capability that it provides, if any.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupMemberResource(string AgentId, string? Capability);

/// <summary>An event in the history of a group.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupEventResource(DateTimeOffset? At, GroupChange Change, string? AgentId, IReadOnlyList<string>? Capabilities, string? Reason)
{
    /// <summary>The call for bids to which the event belongs.</summary>
    public string? CallId { get; init; }

    public static GroupEventResource Of(GroupEvent happened) => new(
        happened.At.ToTime(), happened.Change, happened.AgentId.OrNull(), happened.Capabilities.Count == 0 ? null : happened.Capabilities,
        happened.Reason.OrNull())
    {
        CallId = happened.CallId.OrNull(),
    };
}
