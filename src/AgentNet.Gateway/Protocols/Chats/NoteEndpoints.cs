namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Lets a person see and delete what agents have noted about them.</summary>
internal static class NoteEndpoints
{
    public static void MapNotes(this ChatRoutes routes)
    {
        routes.Map("GET", "/notes", ListAsync);
        routes.Map("DELETE", "/notes", DeleteAllAsync);
        routes.Map("DELETE", "/notes/{name}", DeleteAsync);
    }

    private static async Task<IResult> ListAsync(ChatRequest request) =>
        GatewayJson.Answer(new { notes = await request.Get<NoteClient>().GetAsync(request.Aborted) });

    private static async Task<IResult> DeleteAllAsync(ChatRequest request)
    {
        await request.Get<NoteClient>().DeleteAllAsync(request.Aborted);
        return Results.NoContent();
    }

    private static async Task<IResult> DeleteAsync(ChatRequest request)
    {
        await request.Get<NoteClient>().DeleteAsync(request.PathValue("name"), request.Aborted);
        return Results.NoContent();
    }
}
