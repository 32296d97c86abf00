using System.Security.Claims;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;
using AgentNet.People;

namespace AgentNet.Gateway.Api.People;

/// <summary>Creates the tokens of people, and forgets people. Their ids are in the body, since paths end up in logs.</summary>
internal static class PeopleEndpoints
{
    public static void MapPeople(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapTopic("people", Permission.Use).ForTenants();
        api.MapPost("/people/tokens", CreateTokenAsync).AuditOnlyRefusals()
            .WithSummary("Creates a short token, with which the page of a user calls one agent. The client must speak for users, or have the role full.")
            .Accepts<PersonTokenBody>("application/json");
        api.MapPost("/people/forget", ForgetAsync).Requires(Permission.Operate)
            .WithSummary("Deletes all threads and tasks of a user. The answer lists what remains, such as backups.")
            .Accepts<ForgetPersonBody>("application/json");
    }

    private static async Task<PersonToken> CreateTokenAsync(HttpContext http, PersonTokens tokens, GatewayOptions options)
    {
        if (!http.User.May(Permission.Administer) && !SpeaksForPeople(http.User, options))
            throw new AgentNetException("not-allowed", "Only a client with Gateway:Clients:NAME:SpeaksForPeople or the role 'full' can create tokens.");

        var body = await GatewayJson.ReadAsync<PersonTokenBody>(http);
        var limits = new PersonTokenOptions
        {
            Only = body.Only,
            Roles = body.Roles,
            Lifetime = ToTime(body.LifetimeMs),
            Budget = body.Budget is not { } budget ? null : new BudgetLimits
            {
                Tokens = budget.Tokens, Cost = budget.Cost, Time = ToTime(budget.TimeMs), Depth = budget.Depth, AskPerson = budget.AskPerson,
            },
        };
        using (UseTenant(body.Tenant)) return await tokens.CreateAsync(body.Person, body.Agent, limits, http.User, http.RequestAborted);

        static TimeSpan? ToTime(long? milliseconds) =>
            milliseconds is { } given ? TimeSpan.FromMilliseconds(Math.Clamp(given, -1, (long)TimeSpan.MaxValue.TotalMilliseconds / 2)) : null;
    }

    private static async Task<ForgetResult> ForgetAsync(HttpContext http, ConversationClient conversations)
    {
        var body = await GatewayJson.ReadAsync<ForgetPersonBody>(http);
        using (UseTenant(body.Tenant)) return await conversations.ForgetPersonAsync(body.Person ?? "", http.RequestAborted);
    }

    private static bool SpeaksForPeople(ClaimsPrincipal client, GatewayOptions options) =>
        client.Identity is { AuthenticationType: AccessHandler.SchemeName, Name: { } name } && options.Clients.GetValueOrDefault(name)?.SpeaksForPeople == true;

    private static IDisposable UseTenant(string? named) => Tenant.Current.Name is var own && (own == "" || named is null || named == own)
        ? Tenant.UseOrAll(named ?? own)
        : throw new AgentNetException("not-allowed", $"This client belongs to the tenant '{own}'. Leave out the tenant.");
}

/// <summary>A request for a short token.</summary>
/// <param name="Agent">The only agent to which the person can give tasks.</param>
/// <param name="Tenant">The tenant of the person, if the client has none.</param>
/// <param name="Only">All that agents may use for the person's tasks.</param>
/// <param name="Budget">The limits of each task.</param>
/// <param name="Roles">The roles whose questions the person can answer.</param>
/// <param name="LifetimeMs">How long the token is valid; 15 minutes by default.</param>
internal sealed record PersonTokenBody(
    string Person, string Agent, string? Tenant = null, IReadOnlyList<string>? Only = null, BudgetBody? Budget = null, IReadOnlyList<string>? Roles = null,
    long? LifetimeMs = null);

/// <summary>The person to forget.</summary>
/// <param name="Tenant">The tenant of the person, if the client has none.</param>
internal sealed record ForgetPersonBody(string Person, string? Tenant = null);
