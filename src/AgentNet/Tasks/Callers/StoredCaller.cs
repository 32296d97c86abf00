using System.Security.Claims;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Tasks.Callers;

/// <summary>The content of <see cref="TaskRequest.Caller"/>.</summary>
/// <param name="Owner">The tenant and person of the task. A copy of its request for another person does not get this caller.</param>
internal sealed record StoredCaller(string Owner, string Culture, string UICulture)
{
    public StoredIdentity[]? User { get; init; }

    public Dictionary<string, string>? Values { get; init; }

    /// <inheritdoc cref="CarriedCaller.Site"/>
    public string? Site { get; init; }

    /// <inheritdoc cref="CarriedCaller.Tokens"/>
    public Dictionary<string, string?>? Tokens { get; init; }

    public static string OwnerOf(TaskRequest task) => $"{TenantId.TenantOf(task.Id)} {PersonId.MarkOf(task.Person)}";

    public CarriedCaller ToCaller() => new()
    {
        User = User is null ? null : new ClaimsPrincipal(User.Select(identity => identity.ToIdentity())),
        Values = Values ?? [],
        Site = Site,
        Tokens = Tokens,
    };
}
