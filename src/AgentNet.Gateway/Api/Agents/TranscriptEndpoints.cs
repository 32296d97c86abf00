using AgentNet.Exchanges;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Agents;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Api.Agents;

/// <summary>Shows operators what was said in a conversation. People read their own through a chat, which may hide reasoning and calls.</summary>
internal static class TranscriptEndpoints
{
    private const int PageSize = 20;

    public static void MapTranscripts(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("agents", Permission.Operate).ForTenants();
        api.MapGet("/conversations/{id}/transcript", ReadAsync).Requires(Permission.Operate).AuditReads()
            .WithQuery(
                ApiParameter.Number("pageSize", $"The number of exchanges to return, from 1 to {TranscriptClient.MaxLimit}. The default is {PageSize}."),
                ApiParameter.Text("pageToken", "The nextPageToken of the previous page, to get the exchanges before it."))
            .WithSummary("Returns the newest exchanges of a thread such as support@alice, oldest first, with reasoning, calls and results.");
        api.MapGet("/conversations/{id}/files/{file}", GetFileAsync).Requires(Permission.Operate).AuditReads()
            .WithSummary("Returns a file of a thread, by the fileId in its transcript.")
            .Produces<byte[]>(contentType: "application/octet-stream")
            .ProducesProblem(StatusCodes.Status404NotFound);
    }

    private static async Task<TranscriptResource> ReadAsync(string id, HttpContext http, TranscriptClient transcripts)
    {
        var query = Query.Of(http);
        var size = (int)query.Number("pageSize", PageSize, min: 1, max: TranscriptClient.MaxLimit);
        await RequireCapabilitiesAsync(id, http);
        var (exchanges, earlier) = await transcripts.GetPageAsync(id, query.Number("pageToken", 0), size, http.RequestAborted);
        return new TranscriptResource([.. exchanges.Select(ExchangeResource.Of)], earlier is null ? null : $"{earlier}");
    }

    private static async Task<IResult> GetFileAsync(string id, string file, HttpContext http, TranscriptClient transcripts)
    {
        await RequireCapabilitiesAsync(id, http);
        return FileAnswer.Of(http, await transcripts.GetFileAsync(id, file, http.RequestAborted));
    }

    /// <summary>A transcript does not record which capability has answered, so a client with a list needs all of the agent.</summary>
    private static async Task RequireCapabilitiesAsync(string conversation, HttpContext http)
    {
        if (!http.User.HasLimitedCapabilities()) return;

        var name = conversation.Split('@')[0];
        var agent = await http.RequestServices.GetRequiredService<AgentLookup>().FindAsync(name, http.RequestAborted);
        if (agent?.Name != name || !agent.Capabilities.All(capability => http.User.MayUse(capability.Name)))
            throw new AgentNetException(Problem.NotAllowed, $"The client may not use all capabilities of '{name}', so it may not read its threads.");
    }
}
