using System.Security.Cryptography;
using AgentNet.Sealing;
using Jose;

namespace AgentNet.Common.Sealing;

/// <summary>The key of a service, for sealed values. A private key can also seal. Settings have each key as the base64 of its PEM file.</summary>
internal sealed class ServiceKey
{
    private const string Advice = "Create a pair of keys with: agentnet seal keys SERVICE";

    // The program may change the library's default settings for its own use.
    private static readonly JwtSettings Settings = new();

    private readonly ECParameters _parameters;

    private ServiceKey(ECParameters parameters) => _parameters = parameters;

    public static (string PrivateKey, string PublicKey) CreatePair()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        return (Convert.ToBase64String(key.ExportPkcs8PrivateKey()), Convert.ToBase64String(key.ExportSubjectPublicKeyInfo()));
    }

    /// <exception cref="AgentNetException">The text is not a private key.</exception>
    public static ServiceKey ReadPrivate(string text, string setting) =>
        TryRead(text, isPrivate: true) ?? throw new AgentNetException("invalid-setting", TryRead(text, isPrivate: false) is null
            ? $"{setting} must be a private key of P-256, as PKCS #8 in base64. {Advice}"
            : $"{setting} is a public key. Set the private key of the same pair.");

    /// <exception cref="AgentNetException">The text is not a public key.</exception>
    public static ServiceKey ReadPublic(string text, string setting) =>
        TryRead(text, isPrivate: false) ?? throw new AgentNetException("invalid-setting", TryRead(text, isPrivate: true) is null
            ? $"{setting} must be a public key of P-256, as SPKI in base64. {Advice}"
            : $"{setting} is a private key, which only its own service may have. Set the public key of the same pair.");

    public string Seal(ReadOnlySpan<byte> json)
    {
        using var key = ECDiffieHellman.Create(_parameters with { D = null });
        return JWT.EncodeBytes(json.ToArray(), key, JweAlgorithm.ECDH_ES, JweEncryption.A256GCM, settings: Settings);
    }

    /// <summary>Returns null if the text is sealed for another key, or was changed.</summary>
    public byte[]? TryOpen(string text)
    {
        if (!Jwe.IsValid(text)) return null;

        using var key = ECDiffieHellman.Create(_parameters);
        try
        {
            return JWT.DecryptBytes(text, key, JweAlgorithm.ECDH_ES, JweEncryption.A256GCM, Settings);
        }
        catch (Exception wrong) when (wrong is JoseException or CryptographicException or ArgumentException or FormatException
            or PlatformNotSupportedException { InnerException: CryptographicException })
        {
            // That includes a sender's point that is not on the curve, which could reveal the private key.
            return null;
        }
    }

    private static ServiceKey? TryRead(string text, bool isPrivate)
    {
        try
        {
            using var key = ECDiffieHellman.Create();
            if (isPrivate) key.ImportPkcs8PrivateKey(Convert.FromBase64String(text), out _);
            else key.ImportSubjectPublicKeyInfo(Convert.FromBase64String(text), out _);

            var parameters = key.ExportParameters(isPrivate);
            return parameters.Curve.Oid?.Value == ECCurve.NamedCurves.nistP256.Oid.Value ? new ServiceKey(parameters) : null;
        }
        catch (Exception wrong) when (wrong is FormatException or CryptographicException or PlatformNotSupportedException)
        {
            return null;
        }
    }
}
