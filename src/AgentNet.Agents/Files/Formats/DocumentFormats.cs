using System.Text;
using System.Text.Unicode;
using AgentNet.Models.Text;
using Microsoft.Extensions.Caching.Memory;

namespace AgentNet.ReadyAgents.Files.Formats;

/// <summary>
/// Reads the text of a file. The bytes tell its format; only mail and some HTML are recognized by the file name. The library for a
/// format is loaded with the first file that needs it.
/// </summary>
internal sealed class DocumentFormats(ReadyAgentsOptions options) : IDisposable
{
    // Texts are cached, since indexing, measuring and summarizing all need them, and a PDF takes a while to read.
    private const int MaxCharactersKept = 32 << 20;

    // Some programs write a few bytes before the header of a PDF.
    private const int PdfHeaderWithin = 1_024;

    private readonly MemoryCache _texts = new(new MemoryCacheOptions { SizeLimit = MaxCharactersKept });

    /// <param name="hash">The hash of the bytes.</param>
    /// <exception cref="UnreadableFileException">The file has no text, or none that can be read.</exception>
    public DocumentText Read(string name, string hash, byte[] bytes)
    {
        if (_texts.TryGetValue((Path.GetExtension(name), hash), out DocumentText? known)) return known!;

        var text = Read(name, bytes);
        if (!text.IsPlain) _texts.Set((Path.GetExtension(name), hash), text, new MemoryCacheEntryOptions { Size = text.Text.Length, SlidingExpiration = TimeSpan.FromMinutes(5) });
        return text;
    }

    public void Dispose() => _texts.Dispose();

    private DocumentText Read(string name, byte[] bytes)
    {
        var start = bytes.AsSpan(0, Math.Min(bytes.Length, PdfHeaderWithin));
        if (start.StartsWith("%PDF-"u8) || (start.IndexOf("%PDF-"u8) > 0 && !Utf8.IsValid(bytes))) return Parse("PDF", () => PdfText.Read(bytes, options.MaxFileBytes));
        if (start.StartsWith("PK\u0003\u0004"u8)) return Parse("Office", () => OfficePackage.Read(bytes, options.MaxFileBytes));
        if (start.StartsWith("{\\rtf"u8)) return Parse("RTF", () => RtfText.Read(bytes, options.MaxFileBytes));
        if (start.StartsWith((ReadOnlySpan<byte>)[0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1])) throw new UnreadableFileException(ReasonAgainstBinaryOffice(bytes));
        if (MailText.IsMail(name)) return Parse("mail", () => MailText.Read(bytes, options.MaxFileBytes));

        var (plain, encoding) = TextDecoder.Decode(bytes, options.LegacyEncoding) ?? throw new UnreadableFileException(ReasonAgainstText(bytes));
        var text = new DocumentText(plain, encoding);
        return IsHtml(name, text.Text) ? Parse("HTML", () => new DocumentText(HtmlText.Read(text.Text, options.MaxFileBytes), "html")) : text;
    }

    // The libraries throw exceptions of many types for damaged files.
    private static DocumentText Parse(string format, Func<DocumentText> read)
    {
        try
        {
            return read();
        }
        catch (Exception damaged) when (damaged is not (UnreadableFileException or OutOfMemoryException))
        {
            throw new UnreadableFileException($"a damaged {format} file: open it and save it again");
        }
    }

    private static bool IsHtml(string name, string text)
    {
        var start = text.AsSpan().TrimStart();
        return start.StartsWith("<!doctype html", StringComparison.OrdinalIgnoreCase) || start.StartsWith("<html", StringComparison.OrdinalIgnoreCase)
            || Path.GetExtension(name).ToLowerInvariant() is ".html" or ".htm" or ".xhtml";
    }

    // The directory inside such a file names its streams in UTF-16.
    private static string ReasonAgainstText(byte[] bytes) => TextDecoder.IsBinary(bytes)
        ? "binary"
        : $"unknown encoding: save it as UTF-8, or name its encoding in the setting {ReadyAgentsOptions.Section}:{nameof(ReadyAgentsOptions.LegacyEncoding)}";

    private static string ReasonAgainstBinaryOffice(byte[] bytes)
    {
        if (Has("EncryptedPackage")) return "an Office file with a password: save a copy without one";
        if (Has("WordDocument")) return "a file of Word 97-2003: save it as DOCX";
        if (Has("Workbook") || Has("Book")) return "a file of Excel 97-2003: save it as XLSX";
        if (Has("PowerPoint Document")) return "a file of PowerPoint 97-2003: save it as PPTX";
        return Has("__properties_version1.0") ? "a message of Outlook: save it as EML" : "binary";

        bool Has(string stream) => bytes.AsSpan().IndexOf(Encoding.Unicode.GetBytes(stream)) >= 0;
    }
}
