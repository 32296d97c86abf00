using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace AgentNet.Models.Text;

/// <summary>
/// Decides whether bytes are text, and in which encoding. It tries a byte order mark, Unicode, the encoding that the file declares, the
/// one of the settings, and then a guess. Text whose encoding is uncertain is refused rather than garbled.
/// </summary>
internal static partial class TextDecoder
{
    // The share of control characters that text may have: a few stray ones do no harm.
    private const double MaxControls = 0.01;

    // Shorter texts may have no control character at all.
    private const int MinLengthWithControls = 20;

    // XML and HTML declare their encoding at the beginning.
    private const int DeclaredWithin = 1_024;

    /// <param name="legacy">The encoding of all files that are not Unicode and declare none; null to guess.</param>
    public static DecodedText? Decode(ReadOnlySpan<byte> bytes, string? legacy = null)
    {
        if (FindByteOrderMark(bytes) is var (marked, name, length)) return TextOrNull(marked.GetString(bytes[length..]), name);
        if (Utf16Of(bytes) is { } utf16) return TextOrNull(utf16.GetString(bytes), utf16 == Encoding.Unicode ? "utf-16le" : "utf-16be");
        if (IsMostlyUtf8(bytes)) return TextOrNull(Encoding.UTF8.GetString(bytes), "utf-8");

        // Binary files are recognized by their control characters, before an encoding is guessed.
        if (IsBinary(bytes)) return null;
        return (DeclaredIn(bytes) ?? LegacyEncoding.Find(legacy) ?? LegacyEncoding.Guess(bytes)) is { } encoding
            ? TextOrNull(encoding.GetString(bytes), encoding.WebName)
            : null;
    }

    public static bool IsBinary(ReadOnlySpan<byte> bytes)
    {
        var controls = 0;
        foreach (var value in bytes) controls += value < 32 && IsControl((char)value) ? 1 : 0;
        return HasTooMany(controls, bytes.Length);
    }

    private static (Encoding Encoding, string Name, int Length)? FindByteOrderMark(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8, "utf-8", 3),
        [0xFF, 0xFE, 0, 0, ..] => (Encoding.UTF32, "utf-32le", 4),
        [0xFF, 0xFE, ..] => (Encoding.Unicode, "utf-16le", 2),
        [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, "utf-16be", 2),
        _ => null,
    };

    // UTF-16 without a byte order mark has many zeros, one beside each ASCII character: nearly all at even positions, or nearly all at odd ones.
    private static Encoding? Utf16Of(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < 4 || bytes.Length % 2 == 1 || !bytes.Contains((byte)0)) return null;

        var (even, odd) = (0, 0);
        for (var i = 0; i < bytes.Length; i += 2)
        {
            if (bytes[i] == 0) even++;
            if (bytes[i + 1] == 0) odd++;
        }

        var enough = bytes.Length / 8;
        return odd > enough && even * 50 <= odd ? Encoding.Unicode : even > enough && odd * 50 <= even ? Encoding.BigEndianUnicode : null;
    }

    /// <summary>Whether it is UTF-8, apart from a few damaged characters and a last one that is cut off.</summary>
    private static bool IsMostlyUtf8(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes)) return true;

        var (good, bad) = (0, 0);
        while (bytes.Length > 0)
        {
            var ascii = bytes.IndexOfAnyExceptInRange((byte)0, (byte)127);
            if (ascii < 0) break;

            bytes = bytes[ascii..];
            var status = Rune.DecodeFromUtf8(bytes, out _, out var length);
            if (status == System.Buffers.OperationStatus.Done) good++;
            else if (status == System.Buffers.OperationStatus.InvalidData) bad++;
            bytes = bytes[length..];
        }

        return bad * 4 <= good && good > 0;
    }

    private static Encoding? DeclaredIn(ReadOnlySpan<byte> bytes)
    {
        var start = Encoding.Latin1.GetString(bytes[..Math.Min(bytes.Length, DeclaredWithin)]);
        return start.AsSpan().TrimStart() is ['<', ..] && Declaration().Match(start) is { Success: true } declared ? LegacyEncoding.Find(declared.Groups[1].Value) : null;
    }

    private static bool IsControl(char character) => character == '\0' || (char.IsControl(character) && !char.IsWhiteSpace(character) && character is not '\u001b' and not '\b');

    private static bool HasTooMany(int controls, int length) => controls > Math.Max(length * MaxControls, length < MinLengthWithControls ? 0 : 1);

    private static DecodedText? TextOrNull(string text, string encoding)
    {
        var controls = 0;
        foreach (var character in text) controls += IsControl(character) ? 1 : 0;
        return HasTooMany(controls, text.Length) ? null : new DecodedText(Clean(text), encoding);
    }

    /// <summary>Makes all line ends '\n', and removes the colours of terminals and the NULs that pad fields.</summary>
    private static string Clean(string text)
    {
        if (!text.AsSpan().ContainsAny('\r', '\u001b', '\0')) return text;

        text = Colours().Replace(text.Replace("\r\n", "\n").Replace('\r', '\n'), "");
        return NulsBetweenWords().Replace(text, " ").Replace("\0", "");
    }

    [GeneratedRegex(@"\u001b\[[0-9;?]*[A-Za-z]")]
    private static partial Regex Colours();

    [GeneratedRegex(@"\0+(?=\w)")]
    private static partial Regex NulsBetweenWords();

    // The encoding that XML or HTML declares.
    [GeneratedRegex("""(?:encoding|charset)\s*=\s*["']?([\w.:-]+)""", RegexOptions.IgnoreCase)]
    private static partial Regex Declaration();
}
