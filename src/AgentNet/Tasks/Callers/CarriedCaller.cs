using System.Security.Claims;

namespace AgentNet.People;

/// <summary>What a task knows of the code that has submitted it. It is stored, encrypted and deleted like the task's input.</summary>
public sealed class CarriedCaller
{
    /// <summary>The signed-in user, or null. Only the id, name, roles and the claims of <c>CarryClaims</c> are stored.</summary>
    public ClaimsPrincipal? User { get; set; }

    /// <summary>The application's own values.</summary>
    public IDictionary<string, string> Values { get; init; } = new Dictionary<string, string>();

    /// <summary>The scheme, host and base path of the request, or null.</summary>
    internal string? Site { get; set; }

    /// <summary>The tokens of the request by their names. Those that may not be stored are null.</summary>
    internal Dictionary<string, string?>? Tokens { get; set; }
}
