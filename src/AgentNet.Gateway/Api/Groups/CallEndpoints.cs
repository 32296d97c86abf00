using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;
using AgentNet.Groups;

namespace AgentNet.Gateway.Groups;

/// <summary>Calls for bids among the members of a group.</summary>
internal static class CallEndpoints
{
    public static void MapCalls(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("groups", Permission.Use).ForTenants();
        api.MapPost("/groups/{id}/calls", CallAsync)
            .WithSummary("Asks the members that offer a capability for their prices. The winner gets the task.").Accepts<CallBody>("application/json");
        api.MapPost("/groups/{id}/calls/{call}/bid/{agent}", async (string id, string call, string agent, HttpContext http, BiddingClient bidding) =>
                CallResource.Of(await bidding.BidAsync(id, call, agent, await GatewayJson.ReadAsync<Bid>(http), http.RequestAborted)))
            .WithSummary("Makes the offer of a member. Without a price, the member declines.").Accepts<Bid>("application/json");
        api.MapPost("/groups/{id}/calls/{call}/award/{agent}", AwardAsync).WithSummary("Gives the work to a member that has made an offer.");
        api.MapPost("/groups/{id}/calls/{call}/cancel", async (string id, string call, HttpContext http, BiddingClient bidding) =>
                CallResource.Of(await bidding.CancelAsync(id, call, await TaskEndpoints.ReasonAsync(http), http.RequestAborted)))
            .WithSummary("Cancels a call for bids that is not awarded yet.").AcceptsReason();
    }

    private static async Task<CallResource> CallAsync(string id, HttpContext http, BiddingClient bidding)
    {
        var body = await GatewayJson.ReadAsync<CallBody>(http);
        var input = body.Input is null ? Payload.FromObject(null) : PayloadStore.ToInline(body.Input.Utf8);
        var work = new TaskRequest { Capability = body.Capability ?? "", Input = input }.SubmittedBy(http.User);
        var options = new BiddingOptions { Manual = body.Manual, EndsGroup = body.EndsGroup };

        // Times out of range are refused below, and must not overflow here.
        if (body.TimeToBidSeconds is { } seconds)
            options = options with { TimeToBid = TimeSpan.FromSeconds(seconds > 0 ? Math.Min(seconds, int.MaxValue) : 0) };
        return CallResource.Of(await bidding.CallAsync(id, body.Id ?? "", work, options, http.RequestAborted));
    }

    private static async Task<CallResource> AwardAsync(string id, string call, string agent, HttpContext http, BiddingClient bidding)
    {
        http.User.RequireCapability((await bidding.GetAsync(id, call, http.RequestAborted)).Capability);
        return CallResource.Of(await bidding.AwardAsync(id, call, agent, http.RequestAborted));
    }
}

/// <summary>A call for bids. Unless it is manual, the lowest offer wins when all members have answered, or after 60 s by default.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CallBody(
    string Id, string Capability, RawJson? Input = null, double? TimeToBidSeconds = null, bool Manual = false, bool EndsGroup = false);
