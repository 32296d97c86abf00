using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Messaging;

namespace AgentNet.Gateway.Messaging;

/// <summary>Messages to agents, and dead letters.</summary>
internal static class MessageEndpoints
{
    public static void MapMessages(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("messages", Permission.Use).ForTenants();
        api.MapPost("/messages", SendAsync)
            .WithHeader(IdempotencyKey.Header).AuditOnlyRefusals()
            .WithSummary("Sends a message to an agent and answers with its reply. Without an agent, it goes to all agents or those with a tag. "
                + "It arrives at most once. A durable message is stored, answered with 202, and handled at least once.")
            .Accepts<MessageBody>("application/json").Produces<MessageResource>().Produces<MessageResource>(StatusCodes.Status202Accepted);
        api.MapGet("/deadletters", GetDeadLettersAsync).ForNetwork()
            .WithQuery(
                ApiParameter.Number("pageSize", "The number of durable messages to return, from 1 to 1000. The first page also has all others, up to 1000."),
                ApiParameter.Text("pageToken", "The nextPageToken of the previous page."))
            .WithSummary("Lists dead letters: messages that no agent took, and events of webhooks that were not sent as signals, the newest first.");
        api.MapPost("/deadletters/resend", async (DeadLetterClient letters, CancellationToken stop) => (await letters.ResendAllAsync(stop)).Select(MessageResource.Of))
            .ForOperators().WithSummary("Sends all dead letters again, those with the highest priority first, and answers with the replies. Those that agents take are no longer listed.");
        api.MapPost("/deadletters/{id}/resend", async (string id, DeadLetterClient letters, CancellationToken stop) => MessageResource.Of(await letters.ResendAsync(id, stop)))
            .ForOperators().WithSummary("Sends a dead letter again and answers with the reply. If an agent takes it, it is no longer listed.").ProducesProblem(StatusCodes.Status404NotFound);
        api.MapDelete("/deadletters", async (DeadLetterClient letters, CancellationToken stop) => new DeletedResource(await letters.DeleteAllAsync(stop)))
            .ForOperators().WithSummary("Deletes all dead letters.");
        api.MapDelete("/deadletters/{id}", async (string id, DeadLetterClient letters, CancellationToken stop) =>
            {
                await letters.DeleteAsync(id, stop);
                return new DeletedResource(1);
            })
            .ForOperators().WithSummary("Deletes a dead letter.").ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static RouteHandlerBuilder ForOperators(this RouteHandlerBuilder route) => route.Requires(Permission.Operate).ForNetwork()
        .AddEndpointFilter((call, next) =>
        {
            Tenant.Current.Key?.RequireAllCapabilities("resend or delete dead letters");
            return next(call);
        });

    private static async Task<IResult> SendAsync(HttpContext http, MessageClient messages)
    {
        var body = await GatewayJson.ReadAsync<MessageBody>(http);
        var message = body.ToMessage(http);
        if (message.AgentId == "")
        {
            var count = body.Durable == true
                ? await messages.BroadcastDurableAsync(message, body.Tag ?? "", except: message.Sender, http.RequestAborted)
                : messages.Broadcast(message, body.Tag ?? "");
            return GatewayJson.Answer(new MessageResource(message.Id, Recipients: count), StatusCodes.Status202Accepted);
        }

        if (body.Durable == true) await messages.SendDurableAsync(message, http.RequestAborted);
        else if (message.ReplyTo != "") await messages.SendAsync(message);
        else return GatewayJson.Answer(MessageResource.Of(await messages.RequestAsync(message, http.RequestAborted)));

        return GatewayJson.Answer(
            new MessageResource(message.Id, TenantId.RemoveFromAgent(Tenant.Current.Name, message.AgentId)), StatusCodes.Status202Accepted);
    }

    private static async Task<DeadLettersResource> GetDeadLettersAsync(HttpContext http, DeadLetterClient letters)
    {
        var query = Query.Of(http);
        var (found, next) = await letters.ListAsync(query.Number("pageToken", 0), query.PageSize(DeadLetterClient.MaxPageSize), http.RequestAborted);
        var seen = found.Letters.Where(letter => Tenant.Current.Key?.MaySeeDeadLetter(letter.Message) != false);
        return new DeadLettersResource([.. seen.Select(DeadLetterResource.Of)], found.SilentNodes) { NextPageToken = next?.ToString() };
    }
}

/// <summary>The reply of an agent; or, after a broadcast, the number of agents that it was sent to.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MessageResource(string Id, string? AgentId = null, RawJson? Content = null, Problem? Problem = null, int? Recipients = null)
{
    public static MessageResource Of(AgentReply reply) => new(reply.MessageId, reply.AgentId, RawJson.Of(reply.Content), reply.Problem);
}

/// <summary>The dead letters of all nodes. Silent nodes have not answered, so their newest may be missing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeadLettersResource(IReadOnlyList<DeadLetterResource> DeadLetters, IReadOnlyList<string> SilentNodes)
{
    /// <summary>Null on the last page.</summary>
    public string? NextPageToken { get; init; }
}

/// <summary>How many were deleted.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeletedResource(int Deleted);
