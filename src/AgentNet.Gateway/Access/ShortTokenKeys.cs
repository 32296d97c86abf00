using System.Globalization;
using AgentNet.Sealing;
using AgentNet.Storage;
using Microsoft.IdentityModel.Tokens;

namespace AgentNet.Gateway.Access;

/// <summary>
/// The keys of short tokens. They follow from a secret in the store, so all nodes have the same. If the store is encrypted, they also follow from its key.
/// Otherwise a reader of a backup could sign a token, and have a node decrypt the content of any person.
/// </summary>
internal sealed class ShortTokenKeys(SecretStore secrets, PayloadSeal seal, Database database, GatewayOptions options, TimeProvider clock)
{
    private string? _sealedSince;

    private SymmetricSecurityKey Stored => field ??= new SymmetricSecurityKey(secrets.Get("person-token-secret"));

    private SymmetricSecurityKey[] Sealed => field ??= [.. seal.DeriveSigningKeys(Stored.Key).Select(key => new SymmetricSecurityKey(key))];

    public SecurityKey ForSigning() => FindSealedSince() is null ? Stored : Sealed[0];

    /// <summary>Returns the keys that may have signed a token with this expiry. Tokens from before the encryption stay valid until they expire.</summary>
    public IEnumerable<SecurityKey> ForReading(DateTimeOffset expiresAt) =>
        expiresAt - FindSealedSince() > options.MaxTokenLifetime ? Sealed : [.. Sealed, Stored];

    private DateTimeOffset? FindSealedSince()
    {
        if (!seal.AllNodesUse(Feature.SealedTokens)) return null;

        _sealedSince ??= database.FindOrAddSetting("person-tokens-sealed-at", $"{clock.GetUtcNow():O}");
        return DateTimeOffset.Parse(_sealedSince, CultureInfo.InvariantCulture);
    }
}
