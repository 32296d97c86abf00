using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>The accounts that people have connected by OAuth. The gateway implements this, since consent needs HTTP.</summary>
internal interface IOAuthAccounts : IAccessTokenSource
{
    /// <summary>Returns the address at which the person consents, or null if the connection has no OAuth settings.</summary>
    Uri? FindLink(AccessTokenRequest request);

    /// <summary>Makes the person's next consent ask for these scopes too. Returns false if the last one has asked for all of them.</summary>
    Task<bool> DemandScopesAsync(AccessTokenRequest request, IReadOnlyList<string> scopes, CancellationToken cancellationToken);
}
