namespace AgentNet.Gateway.Access.Tenants;

/// <summary>Runs each request for the tenant of its client. Endpoints that concern the whole network are closed to clients with a tenant.</summary>
internal static class TenantAccess
{
    /// <summary>Opens endpoints to clients with a tenant. What they return and change must be limited to <see cref="Tenant.Current"/>.</summary>
    public static TBuilder ForTenants<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder => endpoints.WithMetadata(new Audience(HasTenants: true));

    /// <summary>Closes endpoints to clients with a tenant, in a group that is open to them.</summary>
    public static TBuilder ForNetwork<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder => endpoints.WithMetadata(new Audience(HasTenants: false));

    public static TBuilder WithTenant<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            var isOpen = IsOpenToTenants(endpoint.Metadata);
            endpoint.RequestDelegate = http => http.User.Tenant() is { Length: > 0 } tenant ? AnswerAsync(http, tenant, isOpen, next) : next(http);
        });
        return endpoints;
    }

    public static bool IsOpenToTenants(IEnumerable<object> metadata) => metadata.OfType<Audience>().LastOrDefault()?.HasTenants == true;

    private static async Task AnswerAsync(HttpContext http, string tenant, bool isOpen, RequestDelegate next)
    {
        if (!isOpen)
        {
            var problem = new Problem(
                "not-allowed",
                $"This concerns the whole cluster, and this client belongs to the tenant '{tenant}'. Use the key of a client without a tenant.");
            await ProblemFilter.Answer(problem).ExecuteAsync(http);
            return;
        }

        using (Tenant.Use(tenant)) await next(http);
    }

    private sealed record Audience(bool HasTenants);
}
