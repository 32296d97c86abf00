using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing.Patterns;

namespace AgentNet.Gateway.Http;

/// <summary>Decodes ids and names in paths. ASP.NET Core does not decode %2F, since a slash separates segments.</summary>
internal static class PathValues
{
    private const string Slash = "%2F";

    /// <summary>Decodes the path values of all endpoints in a group.</summary>
    public static TBuilder WithDecodedPathValues<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = http =>
            {
                Decode(http, ((RouteEndpointBuilder)endpoint).RoutePattern);
                return next(http);
            };
        });
        return endpoints;
    }

    private static void Decode(HttpContext http, RoutePattern pattern)
    {
        var values = http.Request.RouteValues;
        foreach (var (name, value) in values.Where(one => $"{one.Value}".Contains(Slash, StringComparison.OrdinalIgnoreCase)).ToList())
            values[name] = Find(http, pattern, name) ?? $"{value}".Replace(Slash, "/", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Finds a value in the path as it was sent, where %252F still differs from %2F. Returns null if its segment contains other text too.</summary>
    private static string? Find(HttpContext http, RoutePattern pattern, string name)
    {
        // Count from the end, since the application may serve the API below another path.
        var sent = http.Features.Get<IHttpRequestFeature>()!.RawTarget.Split('?')[0].TrimEnd('/').Split('/');
        var place = pattern.PathSegments.Reverse().ToList().FindIndex(segment => segment.Parts is [RoutePatternParameterPart { IsCatchAll: false } part] && part.Name == name);
        return place >= 0 && place < sent.Length ? Uri.UnescapeDataString(sent[^(place + 1)]) : null;
    }
}
