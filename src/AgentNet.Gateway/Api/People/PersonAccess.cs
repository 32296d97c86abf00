using AgentNet.Gateway.Access;
using AgentNet.People;

namespace AgentNet.Gateway.Api.People;

/// <summary>Runs the requests of a person as that person. An endpoint is closed to people unless it says otherwise.</summary>
internal static class PersonAccess
{
    /// <summary>Opens endpoints to people. What they return and change must be limited to the <see cref="CurrentPerson"/>.</summary>
    public static TBuilder ForPeople<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder => endpoints.WithMetadata(new OpenToPeople());

    public static TBuilder WithPerson<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            var next = endpoint.RequestDelegate!;
            var isOpen = IsOpenToPeople(endpoint.Metadata);
            if (isOpen) AllowedPages.AcceptPreflight(endpoint);
            endpoint.RequestDelegate = http => PersonIdentity.Of(http.User) is { } person ? AnswerAsync(http, person, isOpen, next) : next(http);
        });
        return endpoints;
    }

    public static bool IsOpenToPeople(IEnumerable<object> metadata) => metadata.OfType<OpenToPeople>().Any();

    private static async Task AnswerAsync(HttpContext http, PersonIdentity person, bool isOpen, RequestDelegate next)
    {
        if (!isOpen) throw new AgentNetException(AccessHandler.ClosedToPeople);

        using (CurrentPerson.Use(person.Person, person.Roles))
            await http.RequestServices.GetRequiredService<RequestLimit>().InvokeForPersonAsync(http, person.Person, next);
    }

    private sealed record OpenToPeople;
}
