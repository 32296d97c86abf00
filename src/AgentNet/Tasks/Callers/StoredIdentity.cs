using System.Security.Claims;

namespace AgentNet.Tasks.Callers;

/// <summary>An identity of the signed-in user, as it is stored with a task.</summary>
/// <param name="LeftOut">The types of the claims that are not stored.</param>
internal sealed record StoredIdentity(string? Scheme, string NameType, string RoleType, StoredIdentity.ClaimGroup[] Claims, string[] LeftOut)
{
    public static StoredIdentity Of(ClaimsIdentity identity, Func<Claim, bool> isCarried)
    {
        var claims = identity.Claims.ToLookup(isCarried);
        var groups = claims[true].GroupBy(claim => (claim.Type, claim.Issuer), claim => claim.Value);
        return new StoredIdentity(
            identity.AuthenticationType,
            identity.NameClaimType,
            identity.RoleClaimType,
            [.. groups.Select(group => new ClaimGroup(group.Key.Type, group.Key.Issuer, [.. group]))],
            [.. claims[false].Select(claim => claim.Type).Distinct()]);
    }

    public ClaimsIdentity ToIdentity() =>
        new PartialIdentity(this, Claims.SelectMany(group => group.Values, (group, value) => new Claim(group.Type, value, null, group.Issuer)));

    public sealed record ClaimGroup(string Type, string Issuer, string[] Values);

    /// <summary>Throws instead of denying that the user has a claim, since its absence may grant a right.</summary>
    private sealed class PartialIdentity(StoredIdentity stored, IEnumerable<Claim> claims)
        : ClaimsIdentity(claims, stored.Scheme, stored.NameType, stored.RoleType)
    {
        public override Claim? FindFirst(string type) => base.FindFirst(Require(type));

        public override IEnumerable<Claim> FindAll(string type) => base.FindAll(Require(type));

        public override bool HasClaim(string type, string value) => base.HasClaim(Require(type), value);

        public override ClaimsIdentity Clone() => new PartialIdentity(stored, Claims);

        private string Require(string type) => stored.LeftOut.Contains(type, StringComparer.OrdinalIgnoreCase) && base.FindFirst(type) is null
            ? throw new PermanentTaskException(
                CallerContexts.NotCarried,
                $"The user's claim '{type}' was not stored with this task. Add net.CarryClaims(\"{type}\"), or net.CarryTokens() for a credential.")
            : type;
    }
}
