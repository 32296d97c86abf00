using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing.Template;

namespace AgentNet.Gateway.Http;

/// <summary>Refuses requests that match no endpoint. A body that is not declared as JSON is one of the reasons.</summary>
internal static class UnknownPaths
{
    public static void MapUnknownPaths(this IEndpointRouteBuilder api) => api.MapFallback(RefusePath).Requires(Permission.Read).ForTenants();

    private static IResult RefusePath(HttpRequest request, EndpointDataSource endpoints, MappedRoutes mapped) =>
        throw (!request.HasJsonContentType() && endpoints.Endpoints.OfType<RouteEndpoint>().Any(endpoint => Takes(endpoint, request))
            ? new AgentNetException("not-json", $"{request.Method} {request.Path} takes JSON. Send 'Content-Type: application/json'.")
            : new AgentNetException("no-such-path", $"There is no {request.Method} {request.Path}. See {mapped.Prefix}/openapi/v1.json for all paths."));

    private static bool Takes(RouteEndpoint endpoint, HttpRequest request) =>
        endpoint.Metadata.GetMetadata<IAcceptsMetadata>() is not null
        && endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains(request.Method) == true
        && new TemplateMatcher(TemplateParser.Parse(endpoint.RoutePattern.RawText!), []).TryMatch(request.Path, []);
}
