namespace AgentNet.People;

/// <summary>Supplies the access tokens of users from the application's own cache. Add it to the services, with any lifetime.</summary>
public interface IAccessTokenSource
{
    /// <summary>Returns a valid token. After null, the node uses the OAuth settings of the connection. It stores no token from here.</summary>
    Task<string?> FindTokenAsync(AccessTokenRequest request, CancellationToken cancellationToken);
}
