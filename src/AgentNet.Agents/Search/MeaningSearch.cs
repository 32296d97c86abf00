using AgentNet.Common.Text;
using AgentNet.Language;
using AgentNet.ReadyAgents.Text;

namespace AgentNet.ReadyAgents.Search;

/// <summary>
/// Answers questions that share no word with their answer, such as "elevator" and "lift", with the embedding model of the program.
/// The model supports only English and takes a while for each sentence, so it is used for English questions about small folders.
/// </summary>
internal sealed class MeaningSearch(IReadOnlyList<Passage> passages, Embeddings embeddings)
{
    public const int MaxPassages = 100;

    // With all-MiniLM-L6-v2, answers score 0.45 or more. If no sentence answers the question, the best one scores at most 0.34.
    private const double MinSimilarity = 0.4;

    private const int MinWords = 4;

    private List<(Quotation Quotation, float[] Meaning)>? _sentences;

    public async Task<IReadOnlyList<Quotation>> AnswerAsync(string question, int count, CancellationToken cancellationToken)
    {
        if (StopWords.For(question) != StopWords.English || await embeddings.FindAsync(question, cancellationToken) is not { } asked) return [];

        _sentences ??= await ReadAsync(cancellationToken);
        return
        [
            .. _sentences.Select(sentence => (sentence.Quotation, Similarity: Embeddings.Compare(asked, sentence.Meaning)))
                .Where(sentence => sentence.Similarity >= MinSimilarity)
                .OrderByDescending(sentence => sentence.Similarity)
                .Take(count)
                .Select(sentence => sentence.Quotation),
        ];
    }

    private async Task<List<(Quotation, float[])>> ReadAsync(CancellationToken cancellationToken)
    {
        var sentences = new List<(Quotation, float[])>();
        foreach (var passage in passages)
            foreach (var sentence in Sentences.In(passage.Text).Where(sentence => Words.In(passage.Text, sentence).Take(MinWords).Count() == MinWords))
            {
                var text = sentence.Quote(passage.Text);
                if (await embeddings.FindAsync(text, cancellationToken) is { } meaning)
                    sentences.Add((new Quotation(passage.Path, passage.Line + sentence.Line - 1, Sentences.Shorten(text, Quotations.MaxLength)), meaning));
            }

        return sentences;
    }
}
