using AgentNet.Common.Text;

namespace AgentNet.ReadyAgents.Text;

/// <summary>Cuts a text into passages of whole sentences.</summary>
internal static class Passages
{
    /// <summary>The maximum length of the passages that are indexed and found.</summary>
    public const int MaxLength = 900;

    private const int GoodLength = 250;

    /// <summary>
    /// Returns passages of at most <paramref name="maxLength"/> characters, unless a single sentence is longer. A passage that has reached
    /// <paramref name="goodLength"/> ends with its paragraph.
    /// </summary>
    public static IEnumerable<Excerpt> In(string text, int maxLength = MaxLength, int goodLength = GoodLength)
    {
        Excerpt? passage = null;
        foreach (var sentence in Sentences.In(text))
        {
            if (passage is { } open)
            {
                var isFull = sentence.End - open.Start > maxLength || (open.Length >= goodLength && HasBlankLine(text, open.End, sentence.Start));
                if (!isFull)
                {
                    passage = open with { Length = sentence.End - open.Start };
                    continue;
                }

                yield return open;
            }

            passage = sentence;
        }

        if (passage is { } last) yield return last;
    }

    private static bool HasBlankLine(string text, int from, int to)
    {
        var lineBreaks = 0;
        foreach (var character in text.AsSpan(from, to - from)) lineBreaks += Sentences.IsLineBreak(character) ? 1 : 0;
        return lineBreaks > 1;
    }
}
