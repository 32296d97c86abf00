using System.Globalization;
using System.Text;
using AgentNet.Common.Text;

namespace AgentNet.ReadyAgents.Reports;

/// <summary>Writes Markdown (CommonMark with tables). Special characters are escaped, and the same contents give the same bytes on every system.</summary>
internal sealed class Markdown
{
    private const string Special = "\\`*_{}[]<>#|~&!^$";

    private readonly StringBuilder _text = new();

    /// <summary>Text on one line, with everything escaped that Markdown or HTML would take as markup.</summary>
    public static string Escape(string text)
    {
        var line = Whitespace.Collapse(text);
        var result = new StringBuilder(line.Length + 16);
        for (var i = 0; i < line.Length; i++)
        {
            var character = line[i];
            if (Special.Contains(character) || (character is '-' or '+' or '=' && i == 0) || (character is '.' or ')' && IsListNumber(line.AsSpan(0, i))))
                result.Append('\\');
            result.Append(character);
        }

        return result.ToString();
    }

    /// <summary>A relative link to a file; each part of the path is percent-encoded.</summary>
    public static string Link(string label, string path) => $"[{Escape(label)}]({string.Join('/', path.Split('/').Select(Uri.EscapeDataString))})";

    public static string Number(long value) => value.ToString("#,0", CultureInfo.InvariantCulture);

    // Never AppendLine: its line end depends on the system.
    public void Line(string line = "") => _text.Append(line).Append('\n');

    /// <summary>Writes a heading with one empty line before and after it.</summary>
    public void Heading(int level, string title)
    {
        if (_text.Length > 1 && _text[^2] != '\n') Line();
        Line($"{new string('#', level)} {title}");
        Line();
    }

    public override string ToString() => _text.ToString();

    private static bool IsListNumber(ReadOnlySpan<char> before) => before.Length is > 0 and < 10 && !before.ContainsAnyExceptInRange('0', '9');
}
