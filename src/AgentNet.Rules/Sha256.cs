using System.Security.Cryptography;

namespace AgentNet;

/// <summary>Computes hashes of small content. <see cref="SHA256.HashData(byte[])"/> takes a third longer, since it sets up the algorithm each time.</summary>
internal static class Sha256
{
    [ThreadStatic]
    private static IncrementalHash? _hash;

    public static void Hash(ReadOnlySpan<byte> content, Span<byte> hash)
    {
        _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        _hash.AppendData(content);
        _hash.GetHashAndReset(hash);
    }
}
