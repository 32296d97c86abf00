using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Text;

namespace AgentNet.ReadyAgents.Summaries;

/// <summary>
/// Summarizes a text by its most central sentences, in the order of the text, see <see cref="SentenceGraph"/>. The same text always
/// gives the same sentences.
/// </summary>
internal static class ExtractiveSummary
{
    /// <summary>The most sentences in a summary. It is far below <see cref="BlockSize"/>, so that each round of ranking leaves fewer.</summary>
    public const int MaxSentences = 100;

    // The most sentences that are ranked together. The work is quadratic, so long texts are ranked in blocks, and then the best of all blocks.
    private const int BlockSize = 250;
    private const int KeptOfBlock = 10;

    // Sentences with fewer words are not worth quoting: headings, list items, "Yes."
    private const int MinWords = 5;

    // A shorter line without a full stop is a title.
    private const int MaxTitleWords = 12;

    // Two sentences this alike say the same; the later one is left out.
    private const double SameStatement = 0.7;

    public static IReadOnlyList<Excerpt> Of(string text, int sentences)
    {
        var all = Sentences.In(text).Where(sentence => Words.In(text, sentence).Any()).ToList();
        var candidates = all.Where(sentence => IsStatement(text, sentence)).ToList();

        // In a table hardly any row is a statement. Then all rows are candidates.
        if (candidates.Count * 4 <= all.Count) candidates = all;

        var stopWords = StopWords.For(text);
        while (candidates.Count > BlockSize)
            candidates = [.. candidates.Chunk(BlockSize).SelectMany(block => Best(text, block, Math.Max(sentences, block.Length / KeptOfBlock), stopWords))];
        return Best(text, candidates, sentences, stopWords);
    }

    /// <summary>Reduces a text that is too long for a model to its most central sentences.</summary>
    public static string Condense(string text, int longest)
    {
        if (text.Length <= longest) return text;

        // Sentences average far below 500 characters; what is still too long is cut.
        var central = Of(text, Math.Clamp(longest / 500, 1, MaxSentences));
        var condensed = string.Join('\n', central.Select(sentence => sentence.Quote(text)));
        return condensed.Length <= longest ? condensed : condensed[..longest];
    }

    private static bool IsStatement(string text, Excerpt sentence)
    {
        var words = Words.In(text, sentence).Take(MaxTitleWords + 1).Count();
        return words >= MinWords && (words > MaxTitleWords || Sentences.HasFullStop(text, sentence));
    }

    private static IReadOnlyList<Excerpt> Best(string text, IReadOnlyList<Excerpt> candidates, int count, StopWords stopWords)
    {
        if (candidates.Count <= count) return candidates;

        var graph = new SentenceGraph(text, candidates, stopWords);
        var rank = graph.Rank();
        var chosen = new List<int>(count);
        foreach (var candidate in Enumerable.Range(0, candidates.Count).OrderByDescending(index => rank[index]))
        {
            if (chosen.Count == count) break;
            if (!chosen.Exists(other => graph.Similarity(candidate, other) > SameStatement)) chosen.Add(candidate);
        }

        return [.. chosen.Order().Select(index => candidates[index])];
    }
}
