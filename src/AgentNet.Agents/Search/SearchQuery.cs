using AgentNet.Common.Text;

namespace AgentNet.ReadyAgents.Search;

/// <summary>
/// The phrases to search for. A passage must have all or any of them. A single word is a phrase too. Terms consist only of letters,
/// marks and digits, so that user input is never query syntax.
/// </summary>
/// <param name="HasRelated">Whether passages with related words are found as well.</param>
internal sealed record SearchQuery(IReadOnlyList<IReadOnlyList<string>> Phrases, bool All, bool HasRelated = false)
{
    private const int MaxPhrases = 64;

    public IEnumerable<string> Terms => Phrases.SelectMany(phrase => phrase).Distinct();

    public static SearchQuery ParseQuestion(string text)
    {
        var telling = Parse(QuestionWords.Remove(text), all: false);
        return (telling.Phrases.Count > 0 ? telling : Parse(text, all: false)) with { HasRelated = true };
    }

    /// <summary>Reads words and "quoted phrases". Function words such as "the" count only if there are no others.</summary>
    public static SearchQuery Parse(string text, bool all)
    {
        var phrases = new List<IReadOnlyList<string>>();
        var parts = text.Split('"');
        for (var i = 0; i < parts.Length; i++)
        {
            // Parts with an odd index are between quotation marks. A last mark without a partner is ignored.
            var isPhrase = i % 2 == 1 && i + 1 < parts.Length;
            var terms = Words.Terms(parts[i]).ToList();
            if (!isPhrase) phrases.AddRange(terms.Select(term => (string[])[term]));
            else if (terms.Count > 0) phrases.Add(terms);
        }

        var stopWords = StopWords.For(text);
        var telling = phrases.Where(phrase => phrase.Count > 1 || !stopWords.Contains(phrase[0])).ToList();
        return new SearchQuery([.. (telling.Count > 0 ? telling : phrases).DistinctBy(phrase => string.Join(' ', phrase)).Take(MaxPhrases)], all);
    }
}
