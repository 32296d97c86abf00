using System.Security.Claims;
using AgentNet.Tenants;

namespace AgentNet.People;

/// <summary>The user as whom the current code acts. The tasks, events, questions and threads of others then look as if they did not exist.</summary>
public static class CurrentPerson
{
    /// <summary>The id of the user, or null. For an agent, this is the user of its task.</summary>
    public static string? Id => Tenant.Current is { Obstacle: null, Person: not "" and var person } ? person : null;

    /// <summary>Acts as a user until the returned object is disposed: <c>using (CurrentPerson.Use("42")) await tasks.SubmitAsync(task);</c></summary>
    /// <param name="id">An id that never changes and is never given to another user, so neither a name nor an email address.</param>
    /// <param name="roles">The roles whose questions the user can answer.</param>
    public static IDisposable Use(string id, params string[] roles) => Tenant.Current.ActAs(Check(id), [.. roles]);

    /// <summary>Acts as the signed-in user of the application, with their roles, until the returned object is disposed.</summary>
    /// <exception cref="AgentNetException">The user is not signed in, or has no subject.</exception>
    public static IDisposable Use(ClaimsPrincipal user) => Use(IdOf(user), RolesOf(user));

    /// <summary>Acts for no user until the returned object is disposed, for what the application does itself, such as sending a signal.</summary>
    public static IDisposable Suppress() => Tenant.Current.WithoutPerson();

    /// <summary>Returns the id of a signed-in user: their subject, or "ISSUER|SUBJECT" if the claim has an issuer, as in tokens.</summary>
    /// <exception cref="AgentNetException">The user is not signed in, or has no subject.</exception>
    public static string IdOf(ClaimsPrincipal user)
    {
        ArgumentNullException.ThrowIfNull(user);
        var subject = user.Identities.Where(identity => identity.IsAuthenticated)
            .Select(identity => identity.FindFirst(ClaimTypes.NameIdentifier) ?? identity.FindFirst("sub") ?? identity.FindFirst(ClaimTypes.PrimarySid))
            .FirstOrDefault(claim => !string.IsNullOrWhiteSpace(claim?.Value))
            ?? throw new AgentNetException("person-required", "The user is not signed in, or has neither the claim 'sub' nor a name identifier.");
        return Check(subject.Issuer == ClaimsIdentity.DefaultIssuer ? subject.Value : $"{subject.Issuer}|{subject.Value}");
    }

    internal static string[] RolesOf(ClaimsPrincipal user) =>
        [.. user.Identities.Where(one => one.IsAuthenticated).SelectMany(one => one.FindAll(one.RoleClaimType)).Select(role => role.Value)];

    internal static string Check(string? id) => id is not null && PersonId.IsValid(id) ? id : throw new AgentNetException("person-required", PersonId.Advice);
}
