using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Configuration;

namespace AgentNet.Cli.Hosting;

/// <summary>
/// Prepares HOCON for Akka's parser, which does not support environment variables, overflows the stack at ${?NAME}, and accepts unclosed
/// brackets and quotes.
/// </summary>
internal static partial class HoconText
{
    /// <exception cref="FormatException">The message says where the text is wrong.</exception>
    public static string Read(string path) => Substitute(Include(path, []));

    /// <summary>Returns the top-level names to which substitutions refer: "shared" for ${shared.port}.</summary>
    public static IEnumerable<string> FindReferenced(string text) => Token().Matches(text).Select(token => token.Groups["name"].Value.Split('.')[0]);

    private static string Include(string path, string[] includedBy)
    {
        if (includedBy.Contains(path)) throw new FormatException($"{Path.GetFileName(path)} includes itself");

        var text = File.ReadAllText(path);
        Check(text, Path.GetFileName(path));
        return Token().Replace(text, token => token.Groups["file"] is { Success: true } file
            ? $"{Include(Path.GetFullPath(file.Value, Path.GetDirectoryName(path)!), [.. includedBy, path])}\n"
            : token.Value);
    }

    private static void Check(string text, string file)
    {
        var open = new Stack<Match>();
        foreach (var token in Token().Matches(text).Cast<Match>())
        {
            if (token.Value is "{" or "[") open.Push(token);
            else if (token.Value is "\"") throw Wrong(token, "this quote is not closed");
            else if (token.Value is "}" or "]" && !(open.TryPop(out var begin) && begin.Value == (token.Value == "}" ? "{" : "["))) throw Wrong(token, $"this '{token.Value}' has no opening bracket");
        }

        if (open.TryPop(out var last)) throw Wrong(last, $"this '{last.Value}' is not closed");

        FormatException Wrong(Match token, string problem)
        {
            var before = text[..token.Index];
            return new FormatException($"{file}:{before.Count(letter => letter == '\n') + 1}:{token.Index - before.LastIndexOf('\n')}: {problem}");
        }
    }

    /// <summary>
    /// Resolves references such as ${NAME}: to a setting of the file, or else to an environment variable. A setting whose value is an optional
    /// reference, ${?NAME}, keeps its previous value if there is neither.
    /// </summary>
    private static string Substitute(string text)
    {
        var names = Token().Matches(text).Select(token => token.Groups["name"].Value).Where(name => name != "").Distinct().ToList();
        if (names.Count == 0) return text;

        // Environment variables are written above the text, so that the parser finds them and settings of the text override them.
        var variables = names.Where(name => Environment.GetEnvironmentVariable(name) is not null).Select(name => $"\"{name}\" = {JsonSerializer.Serialize(Environment.GetEnvironmentVariable(name))}\n");
        text = string.Concat(variables) + text;

        var required = OptionalSetting().Replace(text, "");
        required = Token().Replace(required, token => token.Groups["optional"].Success ? "\"\"" : token.Value);
        var known = ConfigurationFactory.ParseString(required);
        text = OptionalSetting().Replace(text, setting => known.HasPath(setting.Groups["name"].Value) ? setting.Value : "");
        return Token().Replace(text, token => !token.Groups["optional"].Success ? token.Value
            : known.HasPath(token.Groups["name"].Value) ? $"${{{token.Groups["name"].Value}}}"
            : "\"\"");
    }

    // Strings and comments are tokens too, so that their content is not mistaken for syntax.
    [GeneratedRegex("""
        "{3}[\s\S]*?"{3} | "(?:[^"\\\n]|\\.)*" | (?:\#|//).* | \$\{(?<optional>\?)?(?<name>[^}\s]+)\} | (?<![\w.-])include\s+(?:file\()?"(?<file>[^"\n]+)"\)? | [{}[\]"]
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Token();

    [GeneratedRegex("""(?:"[^"\n]*"|[\w.-])+[ \t]*[=:][ \t]*\$\{\?(?<name>[^}\s]+)\}[ \t]*(?=[\r\n,}\#]|//|\z)""")]
    private static partial Regex OptionalSetting();
}
