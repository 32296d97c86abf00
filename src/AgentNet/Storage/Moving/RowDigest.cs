using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace AgentNet.Storage.Moving;

/// <summary>A checksum of rows. It is the sum of their hashes, since SQLite and PostgreSQL return and sort rows in different orders.</summary>
internal sealed class RowDigest : IDisposable
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private UInt128 _sum;

    public long Rows { get; private set; }

    public void Add(object?[] row)
    {
        foreach (var value in row)
        {
            switch (value)
            {
                case null: Append('0', 0); break;
                case long number: Append('n', number); break;
                case string text: Append('t', text.Length, MemoryMarshal.AsBytes(text.AsSpan())); break;
                case byte[] bytes: Append('b', bytes.Length, bytes); break;
                default: throw new InvalidDataException($"it has a value of the type {value.GetType().Name}, which no node writes.");
            }
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        _hash.GetHashAndReset(hash);
        _sum += BinaryPrimitives.ReadUInt128LittleEndian(hash);
        Rows++;
    }

    public bool Matches(RowDigest other) => Rows == other.Rows && _sum == other._sum;

    public void Dispose() => _hash.Dispose();

    private void Append(char kind, long number, ReadOnlySpan<byte> content = default)
    {
        _hash.AppendData(MemoryMarshal.AsBytes<long>([kind, number]));
        _hash.AppendData(content);
    }
}
