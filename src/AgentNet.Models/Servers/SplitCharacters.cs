using System.Text.RegularExpressions;

namespace AgentNet.Models.Servers;

/// <summary>Joins a character such as an emoji, whose two UTF-16 halves arrive in two pieces of a stream. JSON cannot read or write one alone.</summary>
internal sealed partial class SplitCharacters
{
    private string _firstHalf = "";

    /// <summary>Returns a piece of text, less a first half at its end. That comes with the next piece.</summary>
    public string Join(string piece)
    {
        var text = _firstHalf + piece;
        _firstHalf = text is [.., var last] && char.IsHighSurrogate(last) ? text[^1..] : "";
        return text[..^_firstHalf.Length];
    }

    /// <summary>Does the same for an event in JSON, which has the halves as escapes.</summary>
    public string JoinEscapes(string json) => !json.Contains(@"\ud", StringComparison.OrdinalIgnoreCase) ? json : Escape().Replace(json, escape =>
    {
        if (escape.Groups["second"].Success) return _firstHalf == "" ? "" : _firstHalf + escape.Value;
        if (!escape.Groups["first"].Success) return escape.Value;

        _firstHalf = escape.Value;
        return "";
    });

    // A whole pair, one of its halves, or any other escape, which may be that of a backslash.
    [GeneratedRegex(@"\\ud[89ab]..\\ud[c-f]..|(?<first>\\ud[89ab]..)|(?<second>\\ud[c-f]..)|\\.", RegexOptions.IgnoreCase)]
    private static partial Regex Escape();
}
