using System.Globalization;
using System.Text;

namespace AgentNet.Common.Text;

/// <summary>The position of a word in its text.</summary>
internal readonly record struct Word(int Start, int Length);

/// <summary>
/// Cuts a text into words, for search, summaries and statistics alike. A word is a run of letters, marks and digits, with
/// apostrophes inside. In scripts that are written without spaces it is each pair of neighbouring characters, which is the
/// usual unit for finding things there.
/// </summary>
internal static class Words
{
    /// <summary>The maximum length of a word. Longer runs are data rather than language, and are split.</summary>
    public const int MaxLength = 64;

    private enum Kind
    {
        Other,
        Letter,
        Unspaced,
    }

    public static IEnumerable<Word> In(string text) => In(text, new Excerpt(0, text.Length, 1));

    public static IEnumerable<Word> In(string text, Excerpt excerpt)
    {
        var end = excerpt.End;
        var at = excerpt.Start;
        while (at < end)
        {
            var start = at;
            var kind = KindAt(text, at, end, out var width);
            at += width;
            if (kind == Kind.Letter)
            {
                at = EndOfWord(text, start, at, end);
                yield return new Word(start, at - start);
            }
            else if (kind == Kind.Unspaced)
            {
                if (at >= end || KindAt(text, at, end, out width) != Kind.Unspaced) yield return new Word(start, at - start);
                while (at < end && KindAt(text, at, end, out width) == Kind.Unspaced)
                {
                    yield return new Word(start, at + width - start);
                    (start, at) = (at, at + width);
                }
            }
        }
    }

    /// <summary>The word in lower case, as statistics count it.</summary>
    public static string Lower(string text, Word word) => string.Create(word.Length, (text, word), static (target, source) =>
    {
        source.text.AsSpan(source.word.Start, source.word.Length).ToLowerInvariant(target);
        target.Replace('\u2019', '\'');
    });

    /// <summary>The form in which search compares words: lower case, without accents and apostrophes, English plurals as singular.</summary>
    public static string Term(string text, Word word)
    {
        Span<char> lower = stackalloc char[word.Length];
        text.AsSpan(word.Start, word.Length).ToLowerInvariant(lower);
        Span<char> folded = stackalloc char[word.Length];
        var length = 0;
        var isAscii = true;
        foreach (var character in lower)
        {
            if (IsApostrophe(character) || character is >= '\u0300' and <= '\u036f') continue;

            var plain = character < 128 ? character : Diacritics.Remove(character);
            isAscii &= plain < 128;
            folded[length++] = plain;
        }

        return (isAscii ? Singular(folded[..length]) : folded[..length]).ToString();
    }

    public static IEnumerable<string> Terms(string text) => Terms(text, new Excerpt(0, text.Length, 1));

    public static IEnumerable<string> Terms(string text, Excerpt excerpt) =>
        In(text, excerpt).Select(word => Term(text, word)).Where(term => term.Length > 0);

    private static int EndOfWord(string text, int start, int at, int end)
    {
        while (at < end && at - start < MaxLength)
        {
            if (KindAt(text, at, end, out var width) == Kind.Letter) at += width;
            else if (IsApostrophe(text[at]) && at + 1 < end && KindAt(text, at + 1, end, out _) == Kind.Letter) at++;
            else break;
        }

        return at;
    }

    // Harman's S-stemmer with its exceptions, and a rule for "es" as in "boxes": enough for "clocks" to find "clock".
    private static ReadOnlySpan<char> Singular(ReadOnlySpan<char> term)
    {
        if (term.Length < 4 || term[^1] != 's') return term;
        if (term.EndsWith("ies")) return term[^4] is 'e' or 'a' ? term : string.Concat(term[..^3], "y");
        if (term[^2] != 'e') return term[^2] is 'u' or 's' or 'i' ? term : term[..^1];
        if (term.EndsWith("sses") || term.EndsWith("xes") || term.EndsWith("hes")) return term[..^2];
        return term[^3] is 'a' or 'e' or 'o' ? term : term[..^1];
    }

    private static bool IsApostrophe(char character) => character is '\'' or '\u2019';

    private static Kind KindAt(string text, int at, int end, out int width)
    {
        var character = text[at];
        width = 1;
        if (character < 128) return char.IsAsciiLetterOrDigit(character) ? Kind.Letter : Kind.Other;
        if (char.IsHighSurrogate(character) && at + 1 < end && char.IsLowSurrogate(text[at + 1]))
        {
            width = 2;
            var rune = new Rune(character, text[at + 1]);
            return rune.Value is >= 0x20000 and <= 0x3ffff ? Kind.Unspaced : IsWordPart(Rune.GetUnicodeCategory(rune)) ? Kind.Letter : Kind.Other;
        }

        if (!IsWordPart(char.GetUnicodeCategory(character))) return Kind.Other;
        return IsUnspaced(character) ? Kind.Unspaced : Kind.Letter;
    }

    // Kana, Han (with extension A and compatibility forms), Thai, Lao, Khmer, Myanmar.
    private static bool IsUnspaced(char character) => character
        is (>= '\u3040' and <= '\u30ff') or (>= '\u3400' and <= '\u4dbf') or (>= '\u4e00' and <= '\u9fff') or (>= '\uf900' and <= '\ufaff')
        or (>= '\u0e00' and <= '\u0eff') or (>= '\u1000' and <= '\u109f') or (>= '\u1780' and <= '\u17ff');

    private static bool IsWordPart(UnicodeCategory category) => category
        is UnicodeCategory.LowercaseLetter or UnicodeCategory.UppercaseLetter or UnicodeCategory.TitlecaseLetter
        or UnicodeCategory.ModifierLetter or UnicodeCategory.OtherLetter or UnicodeCategory.NonSpacingMark
        or UnicodeCategory.SpacingCombiningMark or UnicodeCategory.DecimalDigitNumber or UnicodeCategory.LetterNumber
        or UnicodeCategory.OtherNumber;
}
