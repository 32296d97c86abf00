using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Text;

namespace AgentNet.ReadyAgents.Search;

/// <summary>
/// Chooses the sentences that best match a question. Rare terms weigh more, see <see cref="SearchIndex.Weigh"/>.
/// </summary>
internal static class Quotations
{
    public const int MaxLength = 400;

    // A shorter sentence is quoted with those that follow it: it rarely says enough alone, unless it names a date or amount.
    private const int TellingLength = 120;

    // A passage that has less of the question's weight does not answer it.
    private const double MinCoverage = 0.35;

    // The other sentences of a passage count too, since they say what "it" and "then" mean. The sentences next to it count most.
    private const double NeighbourWeight = 0.3;
    private const double PassageWeight = 0.2;

    // A shorter sentence, or one without a full stop, is probably a heading. It counts half, since the answer follows after it.
    private const int MinWords = 4;

    /// <summary>Returns the quotations that answer a question, the best first and without duplicates.</summary>
    public static IReadOnlyList<Quotation> Answer(IEnumerable<Passage> passages, IReadOnlyDictionary<string, double> weights, int count)
    {
        // Added in a fixed order, so that rounding always gives the same sum.
        var total = weights.OrderBy(term => term.Key, StringComparer.Ordinal).Sum(term => term.Value);
        var answers = from passage in passages
                      let best = Best(passage, weights)
                      where best.Weight > 0 && best.Coverage >= MinCoverage * total
                      orderby best.Weight descending, passage.Score descending
                      select best.Quotation;
        return [.. answers.DistinctBy(quotation => quotation.Text).Take(count)];
    }

    /// <summary>Returns the sentence of a passage with the highest weight, the first of equal ones. A short one is quoted with its context.</summary>
    public static (Quotation Quotation, double Weight, double Coverage) Best(Passage passage, IReadOnlyDictionary<string, double> weights)
    {
        var text = passage.Text;
        var sentences = Sentences.In(text).ToList();
        var terms = sentences.Select(sentence => Words.Terms(text, sentence).ToHashSet()).ToList();
        var coverage = Weigh([.. terms.SelectMany(sentence => sentence)], weights);
        var own = sentences.Zip(terms, (sentence, words) => Weigh(words, weights) * (words.Count < MinWords || !Sentences.HasFullStop(text, sentence) ? 0.5 : 1)).ToList();
        var near = sentences.Select((_, index) => Weigh([.. terms.Skip(index - 1).Take(index == 0 ? 2 : 3).SelectMany(sentence => sentence)], weights)).ToList();
        var ranked = own.Zip(near, (alone, beside) => ((1 - NeighbourWeight - PassageWeight) * alone) + (NeighbourWeight * beside) + (PassageWeight * coverage)).ToList();
        var first = ranked.IndexOf(ranked.Max());
        var best = sentences[first];
        var quoted = best;
        var isEnough = own[first] >= coverage && best.In(text).AsSpan().ContainsAnyInRange('0', '9');
        foreach (var next in sentences.SkipWhile(sentence => sentence.Start <= best.Start))
        {
            if (isEnough || quoted.Length >= TellingLength || next.End - best.Start > MaxLength || IsApart(text, quoted, next)) break;

            quoted = best with { Length = next.End - best.Start };
        }

        return (new Quotation(passage.Path, passage.Line + best.Line - 1, Sentences.Shorten(quoted.Quote(text), MaxLength)), ranked[first], coverage);
    }

    // The next paragraph is about something else, and so is the next line of a log. The text after a heading belongs to it.
    private static bool IsApart(string text, Excerpt quoted, Excerpt next)
    {
        var lineBreaks = 0;
        foreach (var character in text.AsSpan(quoted.End, next.Start - quoted.End)) lineBreaks += Sentences.IsLineBreak(character) ? 1 : 0;
        return Sentences.HasFullStop(text, quoted) ? lineBreaks > 1 : lineBreaks == 1;
    }

    private static double Weigh(HashSet<string> terms, IReadOnlyDictionary<string, double> weights) =>
        weights.OrderBy(term => term.Key, StringComparer.Ordinal).Sum(term => term.Value * WordSimilarity.Of(term.Key, terms));
}
