using System.Buffers.Text;
using System.Net;
using System.Net.Http.Headers;

namespace AgentNet.Models.Servers;

/// <summary>The JSON of a request, whose <see cref="RequestFiles"/> are encoded piece by piece while it is sent.</summary>
internal sealed class ContentWithFiles : HttpContent
{
    // A multiple of three, so that only the last piece of a file gets padding.
    private const int PieceLength = 48 << 10;

    private readonly List<(ReadOnlyMemory<byte> Json, ReadOnlyMemory<byte> File)> _parts = [];

    public ContentWithFiles(ReadOnlyMemory<byte> json, MediaTypeHeaderValue? type)
    {
        Headers.ContentType = type;
        while (json.Span.IndexOf(RequestFiles.Prefix) is >= 0 and var start && start + RequestFiles.PlaceholderLength <= json.Length)
        {
            // Any text may have the same prefix.
            var isFile = RequestFiles.TryFind(json.Span.Slice(start, RequestFiles.PlaceholderLength), out var file);
            _parts.Add((json[..(isFile ? start : start + 1)], file));
            json = json[(start + (isFile ? RequestFiles.PlaceholderLength : 1))..];
        }

        _parts.Add((json, default));
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        byte[]? encoded = null;
        foreach (var (json, file) in _parts)
        {
            await stream.WriteAsync(json, cancellationToken);
            for (var start = 0; start < file.Length; start += PieceLength)
            {
                encoded ??= new byte[Base64.GetMaxEncodedToUtf8Length(PieceLength)];
                Base64.EncodeToUtf8(file.Span.Slice(start, Math.Min(PieceLength, file.Length - start)), encoded, out _, out var written);
                await stream.WriteAsync(encoded.AsMemory(0, written), cancellationToken);
            }
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = _parts.Sum(part => (long)part.Json.Length + Base64.GetMaxEncodedToUtf8Length(part.File.Length));
        return true;
    }
}
