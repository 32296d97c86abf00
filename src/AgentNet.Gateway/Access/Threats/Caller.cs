using System.Security.Claims;

namespace AgentNet.Gateway.Access.Threats;

internal enum CallerKind
{
    Anonymous,
    UnnamedKey,
    Client,
    Token,
    Person,
}

/// <summary>The identity for which requests are counted. It contains only what the sign-in has proved, and no address, since callers can share one.</summary>
/// <param name="Id">The name of a client, the subject of a token, the id of a person, or the role of the keys without a name.</param>
/// <param name="Application">The client that vouches for a person. Another client cannot get that person suspended by naming the same id.</param>
internal readonly record struct Caller(CallerKind Kind, string Id, string Tenant = "", string? Application = null)
{
    public static Caller Anonymous { get; } = new(CallerKind.Anonymous, "");

    /// <summary>Whether there can be any number of such callers. The others come from the settings.</summary>
    public bool IsUnlisted => Kind is CallerKind.Token or CallerKind.Person;

    public static Caller Of(ClaimsPrincipal? user) => user?.Identity switch
    {
        PersonIdentity person => new(CallerKind.Person, person.Person, user.Tenant(), person.Name),
        ClaimsIdentity { AuthenticationType: AccessHandler.SchemeName } client => client.Name is { } name
            ? new(CallerKind.Client, name)
            : new(CallerKind.UnnamedKey, user.FindFirstValue(ClaimTypes.Role) ?? ""),

        // People can choose the name in their tokens, but not the subject.
        ClaimsIdentity token when token.IsOfNode() && (token.FindFirst(ClaimTypes.NameIdentifier) ?? token.FindFirst("sub")) is { } subject =>
            new(CallerKind.Token, subject.Value, user.Tenant()),
        _ => Anonymous,
    };

    /// <summary>Leaves out the id of a person, which must not remain in logs when the person is forgotten.</summary>
    public override string ToString() => Kind switch
    {
        CallerKind.UnnamedKey => $"the keys without a name that have the role {Id}",
        CallerKind.Client => $"the client '{Id}'",
        CallerKind.Token => $"the subject '{Id}'",
        CallerKind.Person => Application is null ? "a user" : $"a user of the client '{Application}'",
        _ => "unidentified callers",
    };
}
