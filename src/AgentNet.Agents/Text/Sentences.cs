using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Files.Formats;

namespace AgentNet.ReadyAgents.Text;

/// <summary>
/// Cuts a text into sentences by punctuation, blank lines, headings, list items and <see cref="Records"/>.
/// </summary>
internal static class Sentences
{
    /// <summary>The length after which a sentence is cut at the next space, since logs and minified files have lines of megabytes.</summary>
    public const int MaxLength = 1_000;

    // The most dots, quotation marks and brackets that belong to a full stop. Without a limit, a file full of dots would take hours.
    private const int MaxClosers = 20;

    public static IEnumerable<Excerpt> In(string text)
    {
        var line = 1;
        var at = 0;
        var hasRecords = Records.AreLinesOf(text);
        while (true)
        {
            for (; at < text.Length && char.IsWhiteSpace(text[at]); at++) line += text[at] == '\n' ? 1 : 0;
            if (at == text.Length) yield break;

            var start = at;
            at = EndOf(text, start, hasRecords);
            var end = at;
            while (char.IsWhiteSpace(text[end - 1])) end--;
            yield return new Excerpt(start, end - start, line);
            line += text.AsSpan(start, at - start).Count('\n');
        }
    }

    /// <summary>Whether the sentence ends with a punctuation mark, and not just with its line.</summary>
    public static bool HasFullStop(string text, Excerpt sentence) =>
        text.AsSpan(sentence.Start, sentence.Length).TrimEnd("\"')]”’»」』") is [.., var last] && IsFullStop(last);

    /// <summary>Cuts a sentence that is too long to read, as those of tables and logs may be, if possible at a space.</summary>
    public static string Shorten(string sentence, int maxLength)
    {
        if (sentence.Length <= maxLength) return sentence;

        var blank = sentence.LastIndexOf(' ', maxLength - 2);
        var end = blank > maxLength / 2 ? blank : maxLength - 2;
        if (char.IsHighSurrogate(sentence[end - 1])) end--;
        return sentence[..end] + " …";
    }

    private static int EndOf(string text, int start, bool hasRecords)
    {
        for (var at = start; at < text.Length; at++)
        {
            var character = text[at];
            if (IsLineBreak(character))
            {
                if (hasRecords || EndsAtLineBreak(text, start, at)) return at;
                continue;
            }

            if (IsFullStop(character))
            {
                var after = SkipClosers(text, at + 1);
                if (EndsAtFullStop(text, start, at, after)) return after;
            }

            var length = at + 1 - start;
            if (length >= MaxLength && (char.IsWhiteSpace(character) || length >= 2 * MaxLength)) return at + 1;
        }

        return text.Length;
    }

    /// <summary>Whether the character ends a line of a document or a line within a page.</summary>
    public static bool IsLineBreak(char character) => character is '\n' or DocumentText.LineWithinPage;

    private static bool IsFullStop(char character) => character is '.' or '!' or '?' or '…' or '。' or '！' or '？';

    private static int SkipClosers(string text, int at)
    {
        var end = Math.Min(text.Length, at + MaxClosers);
        while (at < end && text[at] is '.' or '!' or '?' or '"' or '\'' or ')' or ']' or '”' or '’' or '»' or '」' or '』') at++;
        return at;
    }

    private static bool EndsAtFullStop(string text, int start, int stop, int after)
    {
        if (text[stop] is '。' or '！' or '？' || after >= text.Length) return true;
        if (!char.IsWhiteSpace(text[after])) return false;

        var next = after;
        while (next < text.Length && char.IsWhiteSpace(text[next])) next++;
        if (next >= text.Length) return true;
        return !char.IsLower(text[next]) && !(text[stop] == '.' && after == stop + 1 && Abbreviations.EndWith(text, start, stop, next));
    }

    // A line break ends a sentence before a blank line, after a heading, and before a heading, list item or quotation.
    private static bool EndsAtLineBreak(string text, int start, int lineBreak)
    {
        if (text[start] == '#' || Records.AreAround(text, lineBreak)) return true;

        var next = lineBreak + 1;
        while (next < text.Length && text[next] is ' ' or '\t' or '\r') next++;
        if (next >= text.Length || IsLineBreak(text[next]) || text[next] is '#' or '>' or '|' or '=') return true;
        if (text[next] is '-' or '*' or '+' or '•')
            return next + 1 < text.Length && (char.IsWhiteSpace(text[next + 1]) || text[next + 1] == text[next]);

        var digits = next;
        while (digits < text.Length && char.IsAsciiDigit(text[digits])) digits++;
        return digits > next && digits + 1 < text.Length && text[digits] is '.' or ')' && text[digits + 1] == ' ';
    }
}
