using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace AgentNet.Sealing;

/// <summary>Encrypts content with AES-GCM. Encrypted content belongs to an owner, such as a task, and cannot be decrypted for another one.</summary>
internal sealed class SealKey(byte[] secret)
{
    public const int Size = 32;

    // The parts of sealed content, after a mark with which no JSON, text or message begins.
    private static readonly Range Id = 8..12;
    private static readonly Range Nonce = 12..24;
    private static readonly Range Tag = 24..40;
    private static readonly Range Encrypted = 40..;

    // The keys of the stores that this process has opened. They are static since payloads are also read where there are no services, such as in
    // the answers of the API.
    private static readonly ConcurrentDictionary<string, SealKey> Known = [];

    // A nonce must never repeat. Counting from a random one is as safe as choosing each at random, and three times as fast.
    private static readonly byte[] FirstNonce = RandomNumberGenerator.GetBytes(12);
    private static long _lastCount = BitConverter.ToInt64(FirstNonce);

    private readonly byte[] _id = SHA256.HashData(secret)[..4];

    // A cipher serves one thread at a time, and takes longer to create than to use.
    private readonly ThreadLocal<AesGcm> _cipher = new(() => new AesGcm(secret, Tag.End.Value - Tag.Start.Value));
    private byte[]? _hashKey;

    /// <summary>A name that tells keys apart, and does not reveal them.</summary>
    public string Name => Convert.ToHexStringLower(_id);

    /// <summary>Whether this process has opened a store with a key.</summary>
    public static bool IsAnyKnown { get; private set; }

    private static ReadOnlySpan<byte> Mark => "\0sealed\u0001"u8;

    public static bool IsSealed(ReadOnlySpan<byte> content) => content.Length >= Encrypted.Start.Value && content.StartsWith(Mark);

    /// <summary>Returns the name of the key with which the content is encrypted.</summary>
    public static string NameOf(ReadOnlySpan<byte> content) => IsSealed(content) ? Convert.ToHexStringLower(content[Id]) : "";

    /// <summary>Decrypts a payload with the key that it names. Returns null if this process does not have the key, or the payload was changed.</summary>
    public static byte[]? TryOpenPayload(string owner, ReadOnlySpan<byte> content) => Known.GetValueOrDefault(NameOf(content))?.TryOpen(owner, content);

    /// <summary>Uses this key for <see cref="TryOpenPayload"/>.</summary>
    public void Publish()
    {
        Known[Name] = this;
        IsAnyKnown = true;
    }

    /// <summary>Returns a hash that cannot be used to test guesses of the content without this key.</summary>
    internal byte[] Hash(ReadOnlySpan<byte> content) =>
        HMACSHA256.HashData(_hashKey ??= HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, 32, info: "names"u8.ToArray()), content);

    /// <summary>Returns a key for signatures that needs both this key and a stored secret.</summary>
    public byte[] DeriveSigningKey(byte[] stored) => HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, Size, salt: stored, info: "signatures"u8.ToArray());

    /// <summary>Encrypts this key itself with another one.</summary>
    public byte[] SealWith(SealKey other) => other.Seal("", secret);

    public byte[] Seal(string owner, ReadOnlySpan<byte> content)
    {
        var result = new byte[Encrypted.Start.Value + content.Length];
        var parts = result.AsSpan();
        Mark.CopyTo(parts);
        _id.CopyTo(parts[Id]);
        FirstNonce.CopyTo(parts[Nonce]);
        BitConverter.TryWriteBytes(parts[Nonce], Interlocked.Increment(ref _lastCount));
        _cipher.Value!.Encrypt(parts[Nonce], content, parts[Encrypted], parts[Tag], Encoding.UTF8.GetBytes(owner));
        return result;
    }

    /// <summary>Returns null if the content belongs to another owner, or was changed.</summary>
    public byte[]? TryOpen(string owner, ReadOnlySpan<byte> content)
    {
        var result = new byte[content.Length - Encrypted.Start.Value];
        try
        {
            _cipher.Value!.Decrypt(content[Nonce], content[Encrypted], content[Tag], result, Encoding.UTF8.GetBytes(owner));
            return result;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }
}
