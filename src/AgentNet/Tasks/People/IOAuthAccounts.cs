using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>The accounts that people have connected by OAuth. The gateway implements this, since consent needs HTTP.</summary>
internal interface IOAuthAccounts : IAccessTokenSource
{
    /// <summary>Returns the address at which the person consents, or null if the connection has no OAuth settings.</summary>
    Uri? FindLink(AccessTokenRequest request);
}
