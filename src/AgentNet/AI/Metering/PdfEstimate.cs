using System.Buffers;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;

namespace AgentNet.AI.Metering;

/// <summary>
/// Estimates the tokens of a PDF, of which a model gets the text and a picture of each page. The size of the file says little about either. This only
/// counts marks and strings, since parsing the document for each request would take seconds.
/// </summary>
internal static class PdfEstimate
{
    private const int TokensPerPage = 750;

    // For a file whose pages cannot be found, since it is encrypted for example.
    private const int BytesPerPage = 20 << 10;

    // A file that unpacks to more counts as if the rest were like its beginning.
    private const int MaxUnpackedBytes = 16 << 20;

    // Pictures and fonts are recognized by their first bytes, and not unpacked further.
    private const int SampleBytes = 16;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdefABCDEF"u8);

    public static long TokensOf(ReadOnlyMemory<byte> file)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(1 << 16);
        var (pages, text, unpacked, read) = (CountPages(file.Span), 0L, 0, 0);
        while (unpacked < MaxUnpackedBytes && TakeStream(file, ref read) is { } stream)
        {
            try
            {
                using var content = Open(stream);
                var length = content.ReadAtLeast(buffer.AsSpan(0, SampleBytes), SampleBytes, throwOnEndOfStream: false);
                if (!Ascii.IsValid(buffer.AsSpan(0, length)) || buffer[0] is (byte)'%' or < (byte)'\t') continue;

                length += content.ReadAtLeast(buffer.AsSpan(length), buffer.Length - length, throwOnEndOfStream: false);
                for (; length > 0 && unpacked < MaxUnpackedBytes; length = content.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false))
                {
                    if (content is ZLibStream) pages += CountPages(buffer.AsSpan(0, length));
                    text += CountText(buffer.AsSpan(0, length));
                    unpacked += length;
                }
            }
            catch (Exception damaged) when (damaged is InvalidDataException or IOException)
            {
                // The other streams may be fine.
            }
        }

        ArrayPool<byte>.Shared.Return(buffer);
        if (unpacked >= MaxUnpackedBytes) text = text * file.Length / read;
        return ((pages > 0 ? pages : 1 + (file.Length / BytesPerPage)) * (long)TokensPerPage) + (text / TokenEstimate.BytesPerToken);
    }

    private static ReadOnlyMemory<byte>? TakeStream(ReadOnlyMemory<byte> file, ref int read)
    {
        var rest = file[read..];
        var start = rest.Span.IndexOf("stream"u8) + "stream".Length;
        var length = start < "stream".Length ? -1 : rest.Span[start..].IndexOf("endstream"u8);
        if (length < 0) return null;

        read += start + length + "endstream".Length;
        return rest.Slice(start, length).TrimStart("\r\n"u8);
    }

    private static Stream Open(ReadOnlyMemory<byte> stream)
    {
        var bytes = MemoryMarshal.TryGetArray(stream, out var segment) ? segment : stream.ToArray();
        var raw = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count);

        // The header of zlib names the method 8, and is a multiple of 31.
        return stream.Span is [var first, var second, ..] && (first & 0x0F) == 8 && ((first << 8) + second) % 31 == 0
            ? new ZLibStream(raw, CompressionMode.Decompress)
            : raw;
    }

    private static int CountPages(ReadOnlySpan<byte> content) =>
        content.Count("/Type/Page"u8) + content.Count("/Type /Page"u8) - content.Count("/Type/Pages"u8) - content.Count("/Type /Pages"u8);

    /// <summary>Counts the characters in (strings), and in those with hex digits: two for a letter, or four for the number of a glyph.</summary>
    private static int CountText(ReadOnlySpan<byte> content)
    {
        var characters = 0;
        if (content.IndexOf("Tj"u8) < 0 && content.IndexOf("TJ"u8) < 0) return 0;

        while (content.IndexOfAny((byte)'(', (byte)'<') is >= 0 and var start)
        {
            var isHex = content[start] == '<';
            content = content[(start + 1)..];
            var length = (isHex ? content.IndexOfAnyExcept(HexDigits) : content.IndexOf((byte)')')) is >= 0 and var end ? end : content.Length;
            characters += !isHex ? length : length / (content.StartsWith("0"u8) ? 4 : 2);
            content = content[length..];
        }

        return characters;
    }
}
