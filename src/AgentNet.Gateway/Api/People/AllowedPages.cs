using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing.Matching;

namespace AgentNet.Gateway.Api.People;

/// <summary>
/// Lets the pages of Gateway:AllowedOrigins call the routes for people (CORS), without cookies. As a part of routing, it needs no middleware of the
/// application, and comes before authorization: a preflight request has no token, and a page must be able to read a refusal.
/// </summary>
internal sealed class AllowedPages(GatewayOptions options) : MatcherPolicy, IEndpointSelectorPolicy
{
    private static readonly Endpoint Preflight = new(AnswerPreflight, new EndpointMetadataCollection(new AllowAnonymousAttribute()), "CORS preflight");

    public override int Order => int.MaxValue;

    public static void AcceptPreflight(EndpointBuilder endpoint)
    {
        var hasOrigins = endpoint.ApplicationServices.GetRequiredService<GatewayOptions>().AllowedOrigins.Length > 0;
        if (hasOrigins && endpoint.Metadata.OfType<IHttpMethodMetadata>().LastOrDefault() is { } methods) methods.AcceptCorsPreflight = true;
    }

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) =>
        options.AllowedOrigins.Length > 0 && endpoints.Any(endpoint => PersonAccess.IsOpenToPeople(endpoint.Metadata));

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        var best = Enumerable.Range(0, candidates.Count).FirstOrDefault(candidates.IsValidCandidate, -1);
        if (best < 0 || !PersonAccess.IsOpenToPeople(candidates[best].Endpoint.Metadata)) return Task.CompletedTask;

        var (request, headers) = (httpContext.Request, httpContext.Response.Headers);
        headers.Append("Vary", "Origin");
        if (options.AllowedOrigins.Contains(request.Headers.Origin.ToString(), StringComparer.OrdinalIgnoreCase))
            (headers.AccessControlAllowOrigin, headers.AccessControlExposeHeaders) = (request.Headers.Origin, "*");
        if (!HttpMethods.IsOptions(request.Method)) return Task.CompletedTask;

        for (var other = best + 1; other < candidates.Count; other++) candidates.SetValidity(other, false);
        candidates.ReplaceEndpoint(best, Preflight, candidates[best].Values);
        return Task.CompletedTask;
    }

    private static Task AnswerPreflight(HttpContext http)
    {
        var (asked, headers) = (http.Request.Headers, http.Response.Headers);
        if (headers.AccessControlAllowOrigin.Count == 0)
            return ProblemFilter.Answer(new Problem("origin-refused", $"'{asked.Origin}' is not in Gateway:AllowedOrigins.")).ExecuteAsync(http);

        headers.AccessControlAllowMethods = asked.AccessControlRequestMethod;
        headers.AccessControlAllowHeaders = asked.AccessControlRequestHeaders;
        headers.AccessControlMaxAge = "600";
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }
}
