using AgentNet.AI.Exchanges;
using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Files;
using AgentNet.ReadyAgents.Search;
using AgentNet.ReadyAgents.Text;

namespace AgentNet.ReadyAgents.Tests.Search;

/// <summary>
/// Returns what the index must find. It reads every passage for every query, and calculates BM25 as SQLite's documentation describes it
/// (k1 = 1.2, b = 0.75, a phrase counts as one term).
/// </summary>
internal sealed class NaiveSearch(IEnumerable<Document> documents)
{
    private readonly List<(string Path, Excerpt Place, string[] Terms)> _passages =
        [.. documents.SelectMany(document => Passages.In(document.Text).Select(place => (document.Path, place, Words.Terms(document.Text, place).ToArray())))];

    public IReadOnlyList<(string Path, int Line, double Score)> Find(SearchQuery query)
    {
        var averageLength = _passages.Average(passage => passage.Terms.Length);
        var rarity = query.Phrases.Select(phrase =>
        {
            var matching = _passages.Count(passage => Occurrences(passage.Terms, phrase) > 0);
            return Math.Max(1e-6, Math.Log((_passages.Count - matching + 0.5) / (matching + 0.5)));
        }).ToArray();
        var found = from passage in _passages
                    let counts = query.Phrases.Select(phrase => Occurrences(passage.Terms, phrase)).ToArray()
                    where query.All ? counts.All(count => count > 0) : counts.Any(count => count > 0)
                    let length = 1.2 * (0.25 + (0.75 * passage.Terms.Length / averageLength))
                    let score = counts.Zip(rarity, (count, weight) => weight * count * 2.2 / (count + length)).Sum()
                    orderby score descending
                    select (passage.Path, passage.Place.Line, score);
        return [.. found];
    }

    private static int Occurrences(string[] terms, IReadOnlyList<string> phrase) =>
        Enumerable.Range(0, Math.Max(0, terms.Length - phrase.Count + 1)).Count(at => terms.AsSpan(at, phrase.Count).SequenceEqual([.. phrase]));
}
