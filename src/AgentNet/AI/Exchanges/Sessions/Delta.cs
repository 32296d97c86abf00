using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace AgentNet.AI.Exchanges.Sessions;

/// <summary>
/// Writes content as its difference from a source, such as the transcript of one exchange. A delta is the number of the source, a checksum of the content,
/// and then pieces: each has its length times two and its bytes, or that number plus one and its offset in the source.
/// </summary>
internal sealed class Delta
{
    private const int ShortestMatch = sizeof(ulong);
    private const int MaxIndexed = 8192;

    private readonly long _sourceNumber;
    private readonly byte[] _source;
    private readonly int[] _offsets;

    /// <param name="sourceNumber">By which a reader finds the source.</param>
    public Delta(long sourceNumber, byte[] source)
    {
        _sourceNumber = sourceNumber;
        _source = source;

        // A match is extended in both directions, so only some of the offsets need to be known.
        var stride = 2 + (source.Length / MaxIndexed);
        _offsets = new int[BitOperations.RoundUpToPowerOf2((uint)(source.Length / stride) + 1) * 2];
        for (var offset = source.Length - ShortestMatch; offset >= 0; offset -= stride) _offsets[SlotOf(source.AsSpan(offset))] = offset;
    }

    public static long SourceOf(ReadOnlyMemory<byte> delta)
    {
        using var reader = Open(delta);
        return reader.Read7BitEncodedInt64();
    }

    /// <summary>Returns null if the source is another one, or lacks its end.</summary>
    public static byte[]? Read(ReadOnlyMemory<byte> delta, ReadOnlySpan<byte> source)
    {
        using var reader = Open(delta);
        using var content = new MemoryStream(delta.Length + 256);
        reader.Read7BitEncodedInt64();
        var checksum = reader.ReadInt32();
        while (reader.BaseStream.Position < delta.Length)
        {
            var (length, isMatch) = Math.DivRem(reader.Read7BitEncodedInt(), 2);
            if (isMatch == 0)
            {
                content.Write(delta.Span.Slice((int)reader.BaseStream.Position, length));
                reader.BaseStream.Position += length;
                continue;
            }

            var offset = reader.Read7BitEncodedInt();
            if (length > source.Length - offset) return null;
            content.Write(source.Slice(offset, length));
        }

        var read = content.ToArray();
        return ChecksumOf(read) == checksum ? read : null;
    }

    public byte[] Write(ReadOnlySpan<byte> content)
    {
        using var delta = new MemoryStream();
        using var writer = new BinaryWriter(delta);
        writer.Write7BitEncodedInt64(_sourceNumber);
        writer.Write(ChecksumOf(content));
        var written = 0;
        for (var at = 0; at <= content.Length - ShortestMatch; at = Math.Max(at + 1, written))
        {
            var offset = _offsets[SlotOf(content[at..])];
            var length = content[at..].CommonPrefixLength(_source.AsSpan(offset));
            if (length < ShortestMatch) continue;

            while (at > written && offset > 0 && content[at - 1] == _source[offset - 1]) (at, offset, length) = (at - 1, offset - 1, length + 1);
            WriteBytes(writer, content[written..at]);
            writer.Write7BitEncodedInt((length * 2) + 1);
            writer.Write7BitEncodedInt(offset);
            written = at + length;
        }

        WriteBytes(writer, content[written..]);
        return delta.ToArray();
    }

    private static int ChecksumOf(ReadOnlySpan<byte> content) => BinaryPrimitives.ReadInt32LittleEndian(SHA256.HashData(content));

    private static BinaryReader Open(ReadOnlyMemory<byte> delta) => new(new MemoryStream(delta.ToArray()));

    private static void WriteBytes(BinaryWriter writer, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return;

        writer.Write7BitEncodedInt(bytes.Length * 2);
        writer.Write(bytes);
    }

    // Fibonacci hashing.
    private int SlotOf(ReadOnlySpan<byte> bytes) => (int)((MemoryMarshal.Read<ulong>(bytes) * 0x9E3779B97F4A7C15) >> 40) & (_offsets.Length - 1);
}
