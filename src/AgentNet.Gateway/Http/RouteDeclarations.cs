using AgentNet.Gateway.Access;

namespace AgentNet.Gateway.Http;

/// <summary>What routes declare about themselves. Their permissions are in <see cref="AccessHosting"/>.</summary>
internal static class RouteDeclarations
{
    /// <summary>Begins the routes of a feature. The API's description groups them by their topic. Reading needs only <see cref="Permission.Read"/>.</summary>
    public static RouteGroupBuilder MapTopic(this IEndpointRouteBuilder api, string topic, Permission forChanges) =>
        api.MapGroup("").WithTags(topic).RequiresForChanges(forChanges);

    /// <summary>Declares the parameters that the route reads with <see cref="Query.Of"/>.</summary>
    public static RouteHandlerBuilder WithQuery(this RouteHandlerBuilder route, params ApiParameter[] parameters) => route.WithMetadata([.. parameters]);

    public static RouteHandlerBuilder WithHeader(this RouteHandlerBuilder route, ApiParameter header) => route.WithMetadata(header);
}
