using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace AgentNet.Gateway.Access;

/// <summary>Signs and reads the short tokens of people. All nodes accept them.</summary>
internal sealed class ShortTokens(ShortTokenKeys keys, TimeProvider clock)
{
    // Tells these tokens from keys and from the tokens of an authority, without reading them.
    private const string Prefix = "agentnet-person.";
    private const string GrantClaim = "grant";

    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };

    public static bool IsToken(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    public string Sign(Grant grant, DateTimeOffset expiresAt) => Prefix + _handler.CreateToken(new SecurityTokenDescriptor
    {
        Claims = new Dictionary<string, object> { [GrantClaim] = JsonSerializer.Serialize(grant, AgentJson.Options) },
        Expires = expiresAt.UtcDateTime,
        SigningCredentials = new SigningCredentials(keys.ForSigning(), SecurityAlgorithms.HmacSha256),
    });

    /// <exception cref="AgentNetException">The token has expired, or was not made by this network.</exception>
    public async Task<PersonIdentity> ReadAsync(string token, HttpContext http)
    {
        // Only this network has the secret, so there is no issuer or audience to check.
        var result = await _handler.ValidateTokenAsync(token[Prefix.Length..], new TokenValidationParameters
        {
            IssuerSigningKeyResolver = (_, read, _, _) => keys.ForReading(new DateTimeOffset(read.ValidTo.Ticks, TimeSpan.Zero)),
            ValidAlgorithms = [SecurityAlgorithms.HmacSha256],
            ValidateIssuer = false,
            ValidateAudience = false,
            ValidateLifetime = false,
        });
        if (!result.IsValid) throw new AgentNetException("sign-in-required", "The token was changed, or is from another cluster. Get a new one.");

        var read = (JsonWebToken)result.SecurityToken;
        if (read.ValidTo <= clock.GetUtcNow().UtcDateTime)
            throw new AgentNetException("token-expired", $"The token has expired at {read.ValidTo:u}. Get a new one.");

        var grant = JsonSerializer.Deserialize<Grant>(read.GetPayloadValue<string>(GrantClaim), AgentJson.Options)!;
        return new PersonIdentity(grant.Person, grant.Tenant, grant.Client, grant.May)
        {
            Roles = grant.Roles,
            Agents = [grant.Agent],
            Offers = PersonIdentity.FindOffers(http, [grant.Agent]),
            Only = CapabilityList.Of(grant.Only),
            Budget = grant.Budget is null ? null : Budget.Parser.ParseFrom(grant.Budget),
        };
    }

    /// <summary>What a token allows.</summary>
    /// <param name="Client">The client that has created the token. Blocking it also blocks its tokens.</param>
    /// <param name="May">The capabilities that this client may use; empty for all.</param>
    /// <param name="Budget">A <see cref="Messages.Budget"/>.</param>
    internal sealed record Grant(
        string Person, string Tenant, string Agent, string[] Roles, string[] May, string? Client = null, string[]? Only = null, byte[]? Budget = null);
}
