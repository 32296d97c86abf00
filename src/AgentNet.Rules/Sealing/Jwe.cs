using System.Buffers.Text;
using System.Text.Json;

namespace AgentNet.Sealing;

/// <summary>The one form that sealed values have: a compact JWE of RFC 7516 with ECDH-ES on P-256 and A256GCM.</summary>
internal static class Jwe
{
    public const string Advice =
        "The value is not sealed. Seal it with Sealer.Seal, `agentnet seal value`, or as a compact JWE with ECDH-ES, P-256 and A256GCM.";

    private const int CoordinateSize = 32;
    private const int NonceSize = 12;
    private const int TagSize = 16;

    /// <summary>Checks the form, which needs no key.</summary>
    public static bool IsValid(string text)
    {
        if (text.Split('.', 6) is not [var header, "", var nonce, var encrypted, var tag]) return false;

        try
        {
            return IsSupported(JsonElement.Parse(Base64Url.DecodeFromChars(header)))
                && HasSize(nonce, NonceSize) && Base64Url.IsValid(encrypted) && HasSize(tag, TagSize);
        }
        catch (Exception wrong) when (wrong is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return false;
        }
    }

    private static bool IsSupported(JsonElement header)
    {
        var key = header.GetProperty("epk");
        return header.GetProperty("alg").ValueEquals("ECDH-ES") && header.GetProperty("enc").ValueEquals("A256GCM")
            && !header.EnumerateObject().Any(member => member.Name is "zip" or "crit" or "apu" or "apv")
            && key.GetProperty("crv").ValueEquals("P-256")
            && HasSize(key.GetProperty("x").GetString(), CoordinateSize) && HasSize(key.GetProperty("y").GetString(), CoordinateSize);
    }

    private static bool HasSize(string? encoded, int bytes) => Base64Url.DecodeFromChars(encoded).Length == bytes;
}
