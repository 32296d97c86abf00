using System.Globalization;
using System.Text;

namespace AgentNet.Common.Text;

/// <summary>Shows the characters that an approver could not see, or that reverse the text around them. The chat's component does the same.</summary>
internal static class InvisibleText
{
    public static string Mark(string text)
    {
        var (marked, before) = (new StringBuilder(), default(Rune));
        foreach (var rune in text.EnumerateRunes())
        {
            // Emoji and several scripts need joiners and selectors.
            var isNeeded = rune.Value is 0x200C or 0x200D or 0xFE0E or 0xFE0F && !before.IsAscii;
            marked.Append(IsInvisible(rune) && !isNeeded ? $"\\u{{{rune.Value:x}}}" : rune.ToString());
            before = rune;
        }

        return marked.ToString();
    }

    private static bool IsInvisible(Rune rune) => rune.Value is not ('\n' or '\r' or '\t')
        && (Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
            || rune.Value is 0x34F or 0x115F or 0x1160 or 0x3164 or 0xFFA0 or (>= 0xFE00 and <= 0xFE0F) or (>= 0xE0100 and <= 0xE01EF));
}
