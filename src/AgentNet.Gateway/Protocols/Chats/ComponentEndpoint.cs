namespace AgentNet.Gateway.Chats;

/// <summary>Serves the web component in the folder Component. Its files are the same for everyone, and a script tag cannot send a token.</summary>
internal static class ComponentEndpoint
{
    private static readonly Lazy<Dictionary<string, EmbeddedFile>> Files = new(() => EmbeddedFile.ReadAll(typeof(ComponentEndpoint).Assembly, "component/"));

    public static void MapComponent(this IEndpointRouteBuilder app, string prefix) =>
        app.MapGroup(prefix).MapGet("/component/{file}", ServeAsync).AllowAnonymous().ExcludeFromDescription();

    private static Task ServeAsync(HttpContext http)
    {
        if (!Files.Value.TryGetValue($"{http.Request.RouteValues["file"]}", out var file)) return Results.NotFound().ExecuteAsync(http);

        // Browsers load the modules of another site only with this header.
        http.Response.Headers.AccessControlAllowOrigin = "*";
        return file.Answer(http, isImmutable: false).ExecuteAsync(http);
    }
}
