using System.Security.Claims;

namespace AgentNet.Gateway.Access;

/// <summary>The roles of clients that have signed in, and their permissions. Tokens contain roles in the claim "roles", or in Gateway:JwtRoleClaim.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Roles
{
    /// <summary>All permissions. The role of Gateway:ApiKeys.</summary>
    public const string Full = "full";

    /// <summary>Can change nothing, and read all but steps, transcripts, the audit log and the list of clients. The role of Gateway:ReadOnlyKeys.</summary>
    public const string ReadOnly = "read-only";

    public const string User = "user";
    public const string Worker = "worker";
    public const string Operator = "operator";

    /// <summary>The roles that tokens can have. An authority may use names such as "user" for something else.</summary>
    internal static readonly string[] OfTokens = [Full, ReadOnly];

    private static readonly Dictionary<string, Permission[]> Permissions = new()
    {
        [ReadOnly] = [Permission.Read],
        [User] = [Permission.Read, Permission.Use],
        [Worker] = [Permission.Read, Permission.Use, Permission.Work],
        [Operator] = [Permission.Read, Permission.Use, Permission.Operate],
        [Full] = Enum.GetValues<Permission>(),
    };

    /// <summary>The roles with a permission, for error messages.</summary>
    internal static string With(Permission permission) => string.Join(" or ", Permissions.Where(role => role.Value.Contains(permission)).Select(role => $"'{role.Key}'"));

    /// <summary>Whether a client has a permission. A client without a known role has none.</summary>
    internal static bool May(this ClaimsPrincipal? client, Permission permission) =>
        client is not null && Permissions.Any(role => role.Value.Contains(permission) && client.IsInRole(role.Key));

    /// <summary>Does the same as <see cref="May"/> for requests that run as the person of their client, who can read and use what is theirs.</summary>
    internal static bool MayForOwn(this ClaimsPrincipal? client, Permission permission) =>
        PersonIdentity.Of(client) is null ? client.May(permission) : permission is Permission.Read or Permission.Use;
}
