using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing.Matching;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Http;

/// <summary>Finds routes that both the application and the node have. ASP.NET Core would notice them only at a request, and answer with 500.</summary>
internal static class RouteClashes
{
    private const string Advice = "Give the node a prefix, or leave that part out: app.MapAgentNet(\"/agents\", AgentNetRoutes.Api).";

    /// <summary>Refuses routes of equal rank. If one route only hides the other, it logs a warning.</summary>
    public static void Check(IEnumerable<Endpoint> endpoints, IEnumerable<MatcherPolicy> policies, ILogger log)
    {
        var routes = endpoints.OfType<RouteEndpoint>()
            .Where(route => route.Metadata.GetMetadata<ISuppressMatchingMetadata>()?.SuppressMatching != true)
            .ToLookup(route => route.Metadata.GetMetadata<MappedRoutes>() is not null);
        var comparers = policies.OfType<IEndpointComparerPolicy>().Select(policy => policy.Comparer).ToList();
        var pairs = routes[true]
            .Join(routes[false], ShapeOf, ShapeOf, (ours, theirs) => (Ours: ours, Theirs: theirs), StringComparer.OrdinalIgnoreCase)
            .Where(pair => TakeSameRequests(pair.Ours, pair.Theirs))
            .ToLookup(pair => HaveEqualRank(pair.Ours, pair.Theirs, comparers), pair => pair.Ours);
        if (pairs[true].Any()) throw new InvalidOperationException($"Both the application and MapAgentNet map {Describe(pairs[true])}. {Advice}");

        // Routes with an order are meant to give way to those of the application.
        if (pairs[false].Where(route => route.Order == 0).ToList() is [_, ..] hidden)
            log.LogWarning("Both the application and MapAgentNet map {Routes}, so one hides the other. {Advice}", Describe(hidden), Advice);
    }

    private static string Describe(IEnumerable<RouteEndpoint> routes) => string.Join(", ", routes.Select(route => route.RoutePattern.RawText).Distinct());

    private static bool HaveEqualRank(RouteEndpoint ours, RouteEndpoint theirs, List<IComparer<Endpoint>> comparers) =>
        ours.Order == theirs.Order
        && ours.RoutePattern.InboundPrecedence == theirs.RoutePattern.InboundPrecedence
        && comparers.TrueForAll(comparer => comparer.Compare(ours, theirs) == 0);

    private static bool TakeSameRequests(RouteEndpoint ours, RouteEndpoint theirs)
    {
        return Overlap<IHttpMethodMetadata>(route => route.HttpMethods)
            && Overlap<IHostMetadata>(route => route.Hosts)
            && Overlap<IAcceptsMetadata>(route => route.ContentTypes);

        // A route without a list takes all values.
        bool Overlap<T>(Func<T, IReadOnlyList<string>> read)
            where T : class =>
            ours.Metadata.GetMetadata<T>() is not { } one || theirs.Metadata.GetMetadata<T>() is not { } other
            || read(one).Count == 0 || read(other).Count == 0 || read(one).Intersect(read(other), StringComparer.OrdinalIgnoreCase).Any();
    }

    /// <summary>Returns the path without the names of parameters. The conventional routes of MVC get the names of their controller and action.</summary>
    private static string ShapeOf(RouteEndpoint route)
    {
        var segments = route.RoutePattern.PathSegments.Where(segment => segment.Parts is not [RoutePatternParameterPart { IsOptional: true }]);
        return string.Join('/', segments.Select(segment => string.Concat(segment.Parts.Select(part => part switch
        {
            RoutePatternLiteralPart literal => literal.Content,
            RoutePatternSeparatorPart separator => separator.Content,
            RoutePatternParameterPart parameter when route.RoutePattern.RequiredValues.GetValueOrDefault(parameter.Name) is string value => value,
            RoutePatternParameterPart { IsCatchAll: true } => "{*}",
            _ => "{}",
        }))));
    }
}
