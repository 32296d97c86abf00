using System.ComponentModel;
using System.Runtime.InteropServices;
using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Files.Formats;
using AgentNet.ReadyAgents.Text;

namespace AgentNet.ReadyAgents.Statistics;

/// <summary>The counts of a text. The counts of its parts, added in any order, are those of the whole.</summary>
internal sealed record Measurement(
    long Documents,
    long Characters,
    long Lines,
    long Words,
    long Sentences,
    [property: Description("how often each word occurs")] IReadOnlyDictionary<string, long> Terms)
{
    public static Measurement Of(string text)
    {
        var terms = new Dictionary<string, long>();
        long words = 0;
        foreach (var word in Common.Text.Words.In(text))
        {
            words++;
            CollectionsMarshal.GetValueRefOrAddDefault(terms, Common.Text.Words.Lower(text, word), out _)++;
        }

        // A surrogate pair is one character, as is a letter with its accent, and a last line counts whether or not a line break ends it.
        var characters = text.Length - text.Count(character => char.IsLowSurrogate(character) || character is >= '\u0300' and <= '\u036f');
        var lines = text.AsSpan().Count('\n') + text.AsSpan().Count(DocumentText.LineWithinPage) + (text == "" || text[^1] == '\n' ? 0 : 1);
        return new Measurement(1, characters, lines, words, Text.Sentences.In(text).LongCount(), terms);
    }

    public static Measurement Sum(IEnumerable<Measurement> parts)
    {
        long documents = 0, characters = 0, lines = 0, words = 0, sentences = 0;
        var terms = new Dictionary<string, long>();
        foreach (var part in parts)
        {
            documents += part.Documents;
            characters += part.Characters;
            lines += part.Lines;
            words += part.Words;
            sentences += part.Sentences;
            foreach (var (term, count) in part.Terms) CollectionsMarshal.GetValueRefOrAddDefault(terms, term, out _) += count;
        }

        return new Measurement(documents, characters, lines, words, sentences, new SortedDictionary<string, long>(terms, StringComparer.Ordinal));
    }

    /// <summary>Returns the most frequent words, without function words and numbers. Equally frequent ones are in alphabetical order.</summary>
    public IEnumerable<TermCount> MostFrequent(int count) => Terms
        .Where(term => term.Key.Length > 1 && !char.IsAsciiDigit(term.Key[0]) && !StopWords.InAnyLanguage(term.Key) && !IsAccidental(term))
        .OrderByDescending(term => term.Value).ThenBy(term => term.Key, StringComparer.Ordinal)
        .Take(count)
        .Select(term => new TermCount(term.Key, term.Value));

    // In scripts without spaces each pair of characters counts as a word. A pair that occurs once or contains a particle is rarely a real one.
    private static bool IsAccidental(KeyValuePair<string, long> term) =>
        term.Key[0] is >= '\u3040' and <= '\u9fff' && (term.Value == 1 || term.Key.AsSpan().ContainsAny("的了是在和与及将于也都就这那吗呢をはがのにへともでや"));
}
