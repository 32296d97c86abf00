using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;
using Microsoft.Net.Http.Headers;

namespace AgentNet.Gateway.Http;

/// <summary>A script or style sheet inside a library. Unlike a static web asset, it is available however the host was built and started.</summary>
internal sealed class EmbeddedFile(string name, byte[] content)
{
    private readonly Lazy<byte[]> _compressed = new(() => Compress(content));

    /// <summary>A hash of the content.</summary>
    public string Version { get; } = Convert.ToHexStringLower(SHA256.HashData(content))[..12];

    private string ContentType => Path.GetExtension(name) switch
    {
        ".css" => "text/css; charset=utf-8",
        ".svg" => "image/svg+xml",
        ".txt" => "text/plain; charset=utf-8",
        _ => "text/javascript; charset=utf-8",
    };

    /// <summary>Reads the resources whose names begin with a prefix. The keys are the rest of their names.</summary>
    public static Dictionary<string, EmbeddedFile> ReadAll(Assembly library, string prefix) => library.GetManifestResourceNames()
        .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
        .ToDictionary(name => name[prefix.Length..], name => new EmbeddedFile(name, Read(library, name)));

    /// <param name="isImmutable">Whether the address has the version, so that browsers can keep the file. Otherwise they ask whether it has changed.</param>
    public IResult Answer(HttpContext http, bool isImmutable)
    {
        var headers = http.Response.Headers;
        headers.CacheControl = isImmutable ? "public, max-age=31536000, immutable" : "no-cache";
        headers.Vary = HeaderNames.AcceptEncoding;
        headers.XContentTypeOptions = "nosniff";
        var isCompressed = http.Request.Headers.AcceptEncoding.ToString().Contains("br", StringComparison.Ordinal);
        if (isCompressed) headers.ContentEncoding = "br";
        return Results.Bytes(isCompressed ? _compressed.Value : content, ContentType, entityTag: new EntityTagHeaderValue($"\"{Version}\"", isWeak: true));
    }

    private static byte[] Read(Assembly library, string name)
    {
        using var file = library.GetManifestResourceStream(name)!;
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }

    private static byte[] Compress(byte[] content)
    {
        using var compressed = new MemoryStream();
        using (var brotli = new BrotliStream(compressed, CompressionLevel.Optimal)) brotli.Write(content);
        return compressed.ToArray();
    }
}
