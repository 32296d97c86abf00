using System.Security.Claims;
using System.Text.RegularExpressions;
using AgentNet.People;

namespace AgentNet.Tasks.Callers;

/// <summary>What the program has chosen to store of its callers.</summary>
internal sealed partial class CallerOptions
{
    /// <summary>Null if the program has made no choice.</summary>
    public HashSet<string>? Claims { get; set; }

    public bool CarriesTokens { get; set; }

    /// <summary>Whether the program has an <see cref="ICallerCarrier"/> of its own.</summary>
    public bool HasCarriers { get; set; }

    /// <summary>Whether the program runs its own agents or chat clients as tasks.</summary>
    public bool HasDurableCalls { get; set; }

    public bool IsChosen => Claims is not null || CarriesTokens || HasCarriers || HasDurableCalls;

    [GeneratedRegex("token$|secret|password|cookie|api.?key|securitystamp", RegexOptions.IgnoreCase)]
    private static partial Regex CredentialName { get; }

    public static bool IsCredential(Claim claim) => CredentialName.IsMatch(claim.Type) || claim.Value.StartsWith("eyJ", StringComparison.Ordinal);

    /// <param name="isSealed">Whether the claim would be encrypted.</param>
    public bool Carries(Claim claim, ClaimsIdentity identity, bool isSealed)
    {
        if (claim.Type is "sub" or ClaimTypes.NameIdentifier or ClaimTypes.PrimarySid) return true;
        if (claim.Type == identity.NameClaimType || claim.Type == identity.RoleClaimType) return true;
        return IsCredential(claim) ? CarriesTokens && isSealed : Claims is not null && (Claims.Contains("*") || Claims.Contains(claim.Type));
    }
}
