using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace AgentNet.Sealing;

/// <summary>
/// Encrypts content for a public key, as a compact JWE of RFC 7516 with ECDH-ES on P-256 and A256GCM. Microsoft.IdentityModel cannot encrypt with A256GCM.
/// </summary>
internal static class Jwe
{
    public const string Advice = "The value is not sealed. Seal it with Sealer.Seal, `agentnet seal value`, or as a compact JWE with ECDH-ES, P-256 and A256GCM.";

    private const string Algorithm = "ECDH-ES";
    private const string Encryption = "A256GCM";
    private const string Curve = "P-256";
    private const int CoordinateSize = 32;
    private const int NonceSize = 12;
    private const int TagSize = 16;

    // The key derivation of RFC 7518, 4.6.2: one round, then the cipher's name, no party information, and a key of 256 bits.
    private static readonly byte[] BeforeSecret = [0, 0, 0, 1];
    private static readonly byte[] AfterSecret = [0, 0, 0, 7, .. "A256GCM"u8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0];

    /// <summary>Checks the form, which needs no key.</summary>
    public static bool IsValid(string text) => TryParse(text) is not null;

    public static string Encrypt(ReadOnlySpan<byte> content, ECParameters publicKey)
    {
        using var sender = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        using var receiver = ECDiffieHellman.Create(publicKey);
        var point = sender.ExportParameters(includePrivateParameters: false).Q;
        var header = Base64Url.EncodeToUtf8(JsonSerializer.SerializeToUtf8Bytes(new
        {
            alg = Algorithm,
            enc = Encryption,
            epk = new { kty = "EC", crv = Curve, x = Base64Url.EncodeToString(point.X), y = Base64Url.EncodeToString(point.Y) },
        }));

        var nonce = RandomNumberGenerator.GetBytes(NonceSize);
        var encrypted = new byte[content.Length];
        var tag = new byte[TagSize];
        using var cipher = CreateCipher(sender, receiver);
        cipher.Encrypt(nonce, content, encrypted, tag, header);
        return $"{Encoding.ASCII.GetString(header)}..{Base64Url.EncodeToString(nonce)}.{Base64Url.EncodeToString(encrypted)}.{Base64Url.EncodeToString(tag)}";
    }

    /// <summary>Returns null if the text is for another key, or was changed.</summary>
    public static byte[]? TryDecrypt(string text, ECParameters privateKey)
    {
        if (TryParse(text) is not { } parts) return null;

        try
        {
            // The import refuses a point that is not on the curve, which could reveal the private key.
            using var sender = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = parts.Sender });
            using var receiver = ECDiffieHellman.Create(privateKey);
            using var cipher = CreateCipher(receiver, sender);
            var content = new byte[parts.Encrypted.Length];
            cipher.Decrypt(parts.Nonce, parts.Encrypted, parts.Tag, content, parts.Header);
            return content;
        }
        catch (Exception wrong) when (wrong is CryptographicException or PlatformNotSupportedException { InnerException: CryptographicException })
        {
            return null;
        }
    }

    private static AesGcm CreateCipher(ECDiffieHellman own, ECDiffieHellman other)
    {
        using var otherKey = other.PublicKey;
        return new AesGcm(own.DeriveKeyFromHash(otherKey, HashAlgorithmName.SHA256, BeforeSecret, AfterSecret), TagSize);
    }

    private static Parts? TryParse(string text)
    {
        if (text.Split('.', 6) is not [var header, "", var nonce, var encrypted, var tag]) return null;

        try
        {
            if (FindSender(JsonElement.Parse(Base64Url.DecodeFromChars(header))) is not { } sender) return null;

            var parts = new Parts(
                Encoding.ASCII.GetBytes(header), sender, Base64Url.DecodeFromChars(nonce), Base64Url.DecodeFromChars(encrypted), Base64Url.DecodeFromChars(tag));
            return parts is { Nonce.Length: NonceSize, Tag.Length: TagSize } ? parts : null;
        }
        catch (Exception wrong) when (wrong is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns the sender's temporary key, or null if the header asks for anything that this class does not do.</summary>
    private static ECPoint? FindSender(JsonElement header)
    {
        var key = header.GetProperty("epk");
        var isSupported = header.GetProperty("alg").ValueEquals(Algorithm) && header.GetProperty("enc").ValueEquals(Encryption)
            && key.GetProperty("crv").ValueEquals(Curve) && !header.EnumerateObject().Any(member => member.Name is "zip" or "crit" or "apu" or "apv");
        var point = new ECPoint
        {
            X = Base64Url.DecodeFromChars(key.GetProperty("x").GetString()),
            Y = Base64Url.DecodeFromChars(key.GetProperty("y").GetString()),
        };
        return isSupported && point is { X.Length: CoordinateSize, Y.Length: CoordinateSize } ? point : null;
    }

    private sealed record Parts(byte[] Header, ECPoint Sender, byte[] Nonce, byte[] Encrypted, byte[] Tag);
}
