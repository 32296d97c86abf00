using System.Text.RegularExpressions;

namespace AgentNet.Common.Text;

internal static partial class Whitespace
{
    /// <summary>The text on one line, with single blanks.</summary>
    public static string Collapse(string text) => Blanks().Replace(text, " ").Trim();

    [GeneratedRegex(@"[\s\p{Cc}]+")]
    private static partial Regex Blanks();
}
