using AgentNet.Gateway.Http;
using Microsoft.AspNetCore.Routing.Patterns;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>Serves the web component in the folder Component. Its files are the same for everyone, and a script tag cannot send a token.</summary>
internal static class ComponentEndpoint
{
    private static readonly Lazy<Dictionary<string, EmbeddedFile>> Files = new(() => EmbeddedFile.ReadAll(typeof(ComponentEndpoint).Assembly, "component/"));

    public static void MapComponent(this IEndpointRouteBuilder app, string prefix)
    {
        // The application may have routes and static files of its own in this folder, so only our files match.
        var route = RoutePatternFactory.Parse("/component/{file}", defaults: null, new { file = new KnownFile() });
        app.MapGroup(prefix).Map(route, ServeAsync).WithMetadata(new HttpMethodMetadata([HttpMethods.Get]))
            .AllowAnonymous().ExcludeFromDescription();
    }

    private static Task ServeAsync(HttpContext http)
    {
        // Browsers load the modules of another site only with this header.
        http.Response.Headers.AccessControlAllowOrigin = "*";
        return Files.Value[$"{http.Request.RouteValues["file"]}"].Answer(http, isImmutable: false).ExecuteAsync(http);
    }

    private sealed class KnownFile : IRouteConstraint
    {
        public bool Match(HttpContext? http, IRouter? route, string key, RouteValueDictionary values, RouteDirection direction) =>
            Files.Value.ContainsKey($"{values[key]}");
    }
}
