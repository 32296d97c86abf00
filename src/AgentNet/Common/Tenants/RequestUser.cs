using System.Security.Claims;
using AgentNet.Tenants;

namespace AgentNet.Common.Tenants;

/// <summary>
/// The user of the web request, hub call or Blazor circuit that the current code serves. It is set outside of the application's
/// code, so unlike a scope of <see cref="Tenant"/> it survives a "yield return".
/// </summary>
internal abstract class RequestUser
{
    private static readonly AsyncLocal<RequestUser?> Local = new();

    /// <summary>Null outside of requests, and in those of the node's own API.</summary>
    public static RequestUser? Current
    {
        get => Local.Value;
        set => Local.Value = value;
    }

    /// <summary>Whether code that has chosen no person acts as this user.</summary>
    public abstract bool IsDefault { get; }

    /// <summary>Null unless a user is signed in.</summary>
    public abstract ClaimsPrincipal? User { get; }

    /// <summary>The scope of the request or circuit. Null once it has ended.</summary>
    public abstract IServiceProvider? Services { get; }

    /// <summary>Ends when the user is known. A circuit may have to ask its browser.</summary>
    public virtual Task Known => Task.CompletedTask;

    /// <summary>Returns a tenant that acts as the user, or the same one if no user is signed in.</summary>
    public abstract Tenant ActIn(Tenant tenant);
}
