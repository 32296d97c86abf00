using System.ClientModel;
using System.ClientModel.Primitives;

namespace AgentNet.Models.Servers;

/// <summary>Reuses a token until it nearly expires. OpenAI's library asks for one before each request, and some credentials start a program for it.</summary>
internal sealed class CachedTokens(AuthenticationTokenProvider credential, TimeProvider clock) : AuthenticationTokenProvider
{
    private static readonly TimeSpan RefreshMargin = TimeSpan.FromMinutes(5);

    private AuthenticationToken? _token;

    private AuthenticationToken? Valid => _token is { } token && (token.RefreshOn ?? token.ExpiresOn - RefreshMargin) > clock.GetUtcNow() ? token : null;

    public override GetTokenOptions? CreateTokenOptions(IReadOnlyDictionary<string, object> properties) => credential.CreateTokenOptions(properties);

    public override AuthenticationToken GetToken(GetTokenOptions options, CancellationToken cancellationToken) =>
        Valid ?? (_token = credential.GetToken(options, cancellationToken));

    public override async ValueTask<AuthenticationToken> GetTokenAsync(GetTokenOptions options, CancellationToken cancellationToken) =>
        Valid ?? (_token = await credential.GetTokenAsync(options, cancellationToken));
}
