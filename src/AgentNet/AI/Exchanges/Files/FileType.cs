using System.Net.Http.Headers;
using System.Runtime.InteropServices;

namespace AgentNet.AI.Exchanges.Files;

/// <summary>
/// Recognizes a file by its content. Browsers derive the type from the name and the installed programs: on Windows, a CSV file is
/// application/vnd.ms-excel, and a Markdown file has no type.
/// </summary>
internal static class FileType
{
    public const string Unknown = "application/octet-stream";
    public const string Pdf = "application/pdf";

    private const string Zip = "application/zip";
    private const int MaxLength = 255;
    private const int SampleLength = 4096;

    /// <summary>Returns a type without its parameters, or <see cref="Unknown"/> if the text is none.</summary>
    public static string Parse(string? text) => text is { Length: <= MaxLength } && !text.Contains('*') && MediaTypeHeaderValue.TryParse(text, out var type)
        ? type.MediaType!.ToLowerInvariant()
        : Unknown;

    /// <summary>Whether the usual providers of models read this type as a file.</summary>
    public static bool IsPictureOrPdf(string type) => type is "image/png" or "image/jpeg" or "image/gif" or "image/webp" or Pdf;

    public static bool IsText(string type) =>
        type.StartsWith("text/", StringComparison.OrdinalIgnoreCase) || type is "application/json" or "application/xml" or "application/yaml";

    /// <summary>Returns the types that a file may go by, the most exact first.</summary>
    /// <param name="named">The type that its sender has named.</param>
    public static List<string> FindAll(ReadOnlySpan<byte> content, string named, string? name)
    {
        // Providers refuse a picture or a PDF that is none, whereas a format such as DOCX or audio/x-wav is only known by its name.
        var isChecked = IsPictureOrPdf(named) || IsText(named);
        if (Find(content) is { } found) return isChecked ? [found] : found == Zip ? [named, found] : [found, named];
        if (!LooksLikeText(content)) return [named];

        List<string> ofName = Path.GetExtension(name)?.ToLowerInvariant() switch
        {
            ".csv" => ["text/csv"],
            ".tsv" => ["text/tab-separated-values"],
            ".md" or ".markdown" => ["text/markdown"],
            ".html" or ".htm" => ["text/html"],
            ".json" => ["application/json"],
            ".xml" => ["text/xml", "application/xml"],
            ".yaml" or ".yml" => ["application/yaml"],
            _ => [],
        };
        return IsPictureOrPdf(named) ? [.. ofName, "text/plain"]
            : named is Unknown or "application/vnd.ms-excel" ? [.. ofName, "text/plain", named]
            : [named, .. ofName, "text/plain"];
    }

    /// <summary>Returns the type that the first bytes prove, or null.</summary>
    public static string? Find(ReadOnlySpan<byte> content) => content switch
    {
        [0x89, .. var rest] when rest.StartsWith("PNG"u8) => "image/png",
        [0xFF, 0xD8, 0xFF, ..] => "image/jpeg",
        _ when content.StartsWith("GIF87a"u8) || content.StartsWith("GIF89a"u8) => "image/gif",
        _ when content.StartsWith("RIFF"u8) && Has(content, 8, "WEBP"u8) => "image/webp",
        _ when content.StartsWith("RIFF"u8) && Has(content, 8, "WAVEfmt"u8) => "audio/wav",
        _ when Has(content, 4, "ftyphei"u8) || Has(content, 4, "ftypmif1"u8) => "image/heic",
        _ when Has(content, 4, "ftypavif"u8) => "image/avif",
        _ when content.StartsWith("II*\0"u8) || content.StartsWith("MM\0*"u8) => "image/tiff",
        _ when content.StartsWith("BM"u8) && Has(content, 6, "\0\0\0\0"u8) => "image/bmp",
        _ when content.StartsWith("PK\u0003\u0004"u8) => Zip,

        // Some programs write a byte order mark or an empty line first.
        _ when content.TrimStart("\uFEFF \t\r\n"u8).StartsWith("%PDF"u8) => Pdf,
        _ => null,
    };

    /// <summary>Whether the beginning has hardly any control characters, in UTF-16 or in an encoding that extends ASCII.</summary>
    public static bool LooksLikeText(ReadOnlySpan<byte> content)
    {
        if (content is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..]) return true;

        var sample = content[..Math.Min(content.Length, SampleLength)];
        var controls = 0;
        foreach (var value in sample) controls += IsControl(value) ? 1 : 0;
        return sample.Length > 0 && (controls <= sample.Length / 100 || IsUtf16(sample) || IsUtf16(sample[1..]));

        // Without a byte order mark, it shows only in text that is mostly ASCII.
        static bool IsUtf16(ReadOnlySpan<byte> bytes)
        {
            var letters = 0;
            foreach (var letter in MemoryMarshal.Cast<byte, char>(bytes)) letters += letter < 128 && !IsControl(letter) ? 1 : 0;
            return letters > 1 && letters > bytes.Length / 4;
        }

        static bool IsControl(int value) => value is < 32 and not (>= '\b' and <= '\r' or '\e');
    }

    private static bool Has(ReadOnlySpan<byte> content, int offset, ReadOnlySpan<byte> bytes) => content.Length > offset && content[offset..].StartsWith(bytes);
}
