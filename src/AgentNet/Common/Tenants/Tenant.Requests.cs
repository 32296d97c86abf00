using AgentNet.Common.Tenants;
using AgentNet.Messages;

namespace AgentNet.Tenants;

/// <summary>Code that has not chosen a person acts as the <see cref="RequestUser"/>.</summary>
public sealed partial class Tenant
{
    private static readonly Tenant Undecided = new("", "", roles: null) { IsUndecided = true };

    /// <summary>Whether the code has neither chosen a person, nor chosen to work without one.</summary>
    internal bool IsUndecided { get; private init; }

    /// <summary>Why the signed-in user cannot be identified, or null. Such a user owns nothing, and can begin nothing.</summary>
    internal Problem? Obstacle { get; private init; }

    /// <summary>The current tenant with the user of the request, whatever the program's defaults are.</summary>
    internal static Tenant OfRequest => Chosen is { IsUndecided: true } open && RequestUser.Current is { } request ? request.ActIn(open) : Chosen;

    private static Tenant Chosen => Local.Value ?? Undecided;

    internal static Tenant OfUser(string name, string person, IReadOnlyList<string> roles) => new(name, person, roles);

    internal static Tenant OfUnknownUser(string name, Problem obstacle) => new(name, $"unknown {Guid.NewGuid():n}", roles: []) { Obstacle = obstacle };
}
