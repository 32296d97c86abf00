using System.Collections.Frozen;
using System.Text;
using UtfUnknown;

namespace AgentNet.Models.Text;

/// <summary>Finds the encoding of text files that are older than Unicode and do not declare one.</summary>
internal static class LegacyEncoding
{
    // With less confidence, the detector is wrong about as often as right.
    private const double MinConfidence = 0.6;

    private const double MaxDamaged = 0.002;

    // A longer sample does not improve the guess.
    private const int SampleLength = 256 << 10;

    // The encodings of Windows extend these standards, and nearly all such files were written on Windows.
    private static readonly Dictionary<string, string> Extended = new(StringComparer.OrdinalIgnoreCase)
    {
        ["iso-8859-1"] = "windows-1252",
        ["iso-8859-7"] = "windows-1253",
        ["iso-8859-8"] = "windows-1255",
        ["iso-8859-9"] = "windows-1254",
        ["tis-620"] = "windows-874",
        ["euc-kr"] = "ks_c_5601-1987",
        ["gb2312"] = "gb18030",
        ["shift-jis"] = "shift_jis",
        ["x-sjis"] = "shift_jis",
    };

    // The detector supports more encodings, but mostly reports those by mistake.
    private static readonly FrozenSet<string> Detectable =
    [
        "windows-1250", "iso-8859-2", "windows-1251", "iso-8859-5", "koi8-r", "ibm866", "windows-1252", "iso-8859-1", "iso-8859-15", "windows-1253", "iso-8859-7",
        "iso-8859-9", "windows-1255", "iso-8859-8", "windows-1256", "gb18030", "big5", "shift-jis", "euc-jp", "euc-kr", "tis-620", "iso-2022-jp",
    ];

    private const string WesternMarks = "\u20ac\u201a\u201e\u2026\u2018\u2019\u201c\u201d\u2022\u2013\u2014\u2122\u00a0¡¿£§©«»®°±²³´µ·½¼¾×ºª";
    private const string MarksWithinWords = "\u2019\u2013\u2014\u00a0\u2026·";
    private const string WesternLetters = "äöüßÄÖÜàâçèéêëîïôùûÀÂÇÈÉÊËÎÏÔÙÛœŒáíóúñÁÍÓÚÑåæøÅÆØìòÌÒãõÃÕ";

    /// <summary>Finds an encoding by its name on the web or in .NET. Returns null when there is none.</summary>
    public static Encoding? Find(string? name)
    {
        if (name is null) return null;
        if (Extended.TryGetValue(name, out var extended)) name = extended;
        return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Array.Find(Encoding.GetEncodings(), info => info.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.GetEncoding();
    }

    /// <summary>Returns the most likely encoding, or null when none fits well enough.</summary>
    public static Encoding? Guess(ReadOnlySpan<byte> bytes)
    {
        var first = Math.Max(0, bytes.IndexOfAnyExceptInRange((byte)0, (byte)127) - 1_000);
        var sample = bytes[first..Math.Min(bytes.Length, first + SampleLength)];
        var detected = CharsetDetector.DetectFromBytes(sample).Detected is { Confidence: >= (float)MinConfidence } certain ? certain.EncodingName : "";

        // For texts with only a few accented letters of Western Europe the detector guesses wildly. Polish and Czech it recognizes reliably.
        if (detected is not ("windows-1250" or "iso-8859-2") && IsWestern(sample)) return Find("windows-1252");
        if (!Detectable.Contains(detected)) return null;

        // These bytes are letters in the encoding of Windows, and control characters in the standard.
        var encoding = Find(detected == "iso-8859-2" && sample.ContainsAnyInRange((byte)0x80, (byte)0x9f) ? "windows-1250" : detected)!;
        var text = encoding.GetString(sample);

        // The sample may end within a character.
        return text.AsSpan().TrimEnd('\ufffd').Count('\ufffd') > text.Length * MaxDamaged ? null : encoding;
    }

    /// <summary>Whether the text looks Western European: single accented letters inside Latin words, and common punctuation marks.</summary>
    private static bool IsWestern(ReadOnlySpan<byte> bytes)
    {
        var text = Find("windows-1252")!.GetString(bytes);
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] < 128) continue;
            if (WesternMarks.Contains(text[i]))
            {
                // A mark within a word is most likely a letter of another alphabet.
                if (i > 0 && i + 1 < text.Length && IsLetter(text[i - 1]) && IsLetter(text[i + 1]) && !MarksWithinWords.Contains(text[i])) return false;
            }
            else if (!WesternLetters.Contains(text[i])) return false;
            else if (i > 1 && text[i - 1] >= 128 && text[i - 2] >= 128 && IsLetter(text[i - 1]) && IsLetter(text[i - 2])) return false;
        }

        return true;
    }

    private static bool IsLetter(char character) => char.IsAsciiLetter(character) || WesternLetters.Contains(character);
}
