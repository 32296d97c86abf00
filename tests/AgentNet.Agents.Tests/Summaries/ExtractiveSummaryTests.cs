using AgentNet.Common.Text;
using AgentNet.ReadyAgents.Summaries;
using AgentNet.ReadyAgents.Text;

namespace AgentNet.ReadyAgents.Tests.Summaries;

public sealed class ExtractiveSummaryTests
{
    private const int Subjects = 3;

    [Fact]
    public void Central_sentences_are_found_far_more_often_than_by_taking_the_first_ones()
    {
        int found = 0, first = 0, all = 0;
        for (var seed = 0; seed < 40; seed++)
        {
            var (text, keys) = TextWithKeySentences(seed);
            all += keys.Count;
            found += ExtractiveSummary.Of(text, Subjects).Count(sentence => keys.Contains(sentence.In(text)));
            first += Sentences.In(text).Take(Subjects).Count(sentence => keys.Contains(sentence.In(text)));
        }

        found.ShouldBeGreaterThan(all * 8 / 10);
        found.ShouldBeGreaterThan(3 * first);
    }

    [Fact]
    public void The_same_text_gives_the_same_sentences_in_the_order_of_the_text()
    {
        var text = GeneratedText.Prose(seed: 1, sentences: 900);
        var once = ExtractiveSummary.Of(text, 7);

        once.Count.ShouldBe(7);
        once.ShouldBeInOrder(SortDirection.Ascending, Comparer<Excerpt>.Create((x, y) => x.Start.CompareTo(y.Start)));
        ExtractiveSummary.Of(text, 7).ShouldBe(once);
    }

    [Theory]
    [InlineData("Only one sentence stands in this text.", "Only one sentence stands in this text.")]
    [InlineData("Title", "Title")]
    [InlineData("", "")]
    public void Short_texts_are_their_own_summary(string text, string summary) => Summarize(text, 3).ShouldBe(summary);

    [Fact]
    public void Sentences_with_the_same_statement_are_not_repeated()
    {
        var text = string.Concat(Enumerable.Repeat("The coordinator renews every lease before it expires.\n\n", 5))
            + "Agents report results with their fencing token.\n\nAn old token is refused by the coordinator.";

        Summarize(text, 3).Split('|').ShouldBeUnique();
    }

    [Fact]
    public void Sentences_are_preferred_to_headings() =>
        Summarize("# Leases\n\nA lease gives the right to work for a while.\n\n# Tokens\n\nA token orders the leases of one task.\n", 2)
            .ShouldBe("A lease gives the right to work for a while.|A token orders the leases of one task.");

    [Fact]
    public void Equally_good_sentences_are_taken_from_the_beginning() =>
        Summarize("Alpha beta gamma delta epsilon.\n\nZeta eta theta iota kappa.\n\nLambda nu xi omicron rho.", 2)
            .ShouldBe("Alpha beta gamma delta epsilon.|Zeta eta theta iota kappa.");

    private static string Summarize(string text, int sentences) =>
        string.Join('|', ExtractiveSummary.Of(text, sentences).Select(sentence => sentence.Quote(text)));

    // Creates a text about several subjects. One sentence of each has words of all others about this subject. Between them are sentences that
    // have no words in common with any other.
    private static (string Text, IReadOnlyList<string> Keys) TextWithKeySentences(int seed)
    {
        var random = new Random(seed);
        IEnumerable<string> Noise(int count) => Enumerable.Range(0, count).Select(_ => GeneratedText.Word(5_000 + random.Next(20_000)));

        var keys = new List<string>();
        var others = Enumerable.Range(0, 15).Select(_ => GeneratedText.Sentence(Noise(9))).ToList();
        for (var subject = 1; subject <= Subjects; subject++)
        {
            var words = Enumerable.Range(1_000 * subject, 12).Select(GeneratedText.Word).ToArray();
            for (var i = 0; i < 8; i++) others.Add(GeneratedText.Sentence(random.GetItems(words, 4).Concat(Noise(4))));
            keys.Add(GeneratedText.Sentence(words.Take(9).Concat(Noise(1))));
        }

        var all = others.Concat(keys).ToArray();
        random.Shuffle(all);
        return (string.Join(' ', all), keys);
    }
}
