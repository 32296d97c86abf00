using System.Runtime.InteropServices;
using AgentNet.AI.Exchanges;
using AgentNet.Common.Text;

namespace AgentNet.ReadyAgents.Summaries;

/// <summary>
/// Sentences as nodes, the similarity of their words as edges, PageRank as importance: TextRank (Mihalcea and Tarau) with the
/// similarity of LexRank (Erkan and Radev). The work grows with the square of the number of sentences, so the caller must limit it.
/// </summary>
internal sealed class SentenceGraph
{
    private const double Damping = 0.85;
    private const double Settled = 1e-5;
    private const int MaxRounds = 20;

    // Weaker similarities come from a single common word.
    private const double MinSimilarity = 0.04;

    // The tf-idf vector of each sentence, normalized to the length 1.
    private readonly (int Term, double Weight)[][] _vectors;
    private readonly int _termCount;

    public SentenceGraph(string text, IReadOnlyList<Excerpt> sentences, StopWords stopWords)
    {
        var ids = new Dictionary<string, int>();
        var frequency = new List<int>();
        var counts = new List<Dictionary<int, int>>(sentences.Count);
        foreach (var sentence in sentences)
        {
            var bag = new Dictionary<int, int>();
            foreach (var term in Words.Terms(text, sentence).Where(term => !IsNumber(term) && !stopWords.Contains(term)))
            {
                if (ids.TryAdd(term, frequency.Count)) frequency.Add(0);
                var id = ids[term];
                ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(bag, id, out var isKnown);
                if (!isKnown) frequency[id]++;
                count++;
            }

            counts.Add(bag);
        }

        _vectors = [.. counts.Select(bag => UnitVector(bag, frequency, sentences.Count))];
        _termCount = frequency.Count;
    }

    private int Count => _vectors.Length;

    /// <summary>Returns the importance of each sentence. The sum of all is 1.</summary>
    public double[] Rank()
    {
        var (edges, strength) = Edges();
        var rank = new double[Count];
        Array.Fill(rank, 1.0 / Count);
        for (var round = 0; round < MaxRounds; round++)
        {
            var next = new double[Count];
            var isolated = 0.0;
            for (var i = 0; i < Count; i++)
            {
                if (strength[i] == 0)
                {
                    isolated += rank[i];
                    continue;
                }

                var share = Damping * rank[i] / strength[i];
                var row = edges.AsSpan(i * Count, Count);
                for (var neighbour = 0; neighbour < row.Length; neighbour++) next[neighbour] += share * row[neighbour];
            }

            var baseRank = (1 - Damping + (Damping * isolated)) / Count;
            var change = 0.0;
            for (var i = 0; i < Count; i++)
            {
                next[i] += baseRank;
                change += Math.Abs(next[i] - rank[i]);
            }

            rank = next;
            if (change < Settled) break;
        }

        return rank;
    }

    /// <summary>How alike two sentences are, from 0 (nothing in common) to 1 (the same words).</summary>
    public double Similarity(int left, int right)
    {
        var (a, b) = (_vectors[left], _vectors[right]);
        var sum = 0.0;
        for (int i = 0, j = 0; i < a.Length && j < b.Length;)
        {
            if (a[i].Term == b[j].Term) sum += a[i++].Weight * b[j++].Weight;
            else if (a[i].Term < b[j].Term) i++;
            else j++;
        }

        return sum;
    }

    // Numbers are ignored: they make log lines with the same message look different.
    private static bool IsNumber(string term) => !term.AsSpan().ContainsAnyExceptInRange('0', '9');

    // Sorted by term, so that numbers are added in a fixed order and equal texts always get the same rank.
    private static (int Term, double Weight)[] UnitVector(Dictionary<int, int> bag, List<int> frequency, int sentences)
    {
        var vector = bag
            .OrderBy(entry => entry.Key)
            .Select(entry => (Term: entry.Key, Weight: entry.Value * Math.Log(1 + ((double)sentences / frequency[entry.Key]))))
            .ToArray();
        var length = Math.Sqrt(vector.Sum(entry => entry.Weight * entry.Weight));
        for (var i = 0; i < vector.Length; i++) vector[i].Weight /= length;
        return vector;
    }

    // A full matrix, row by row: sentences of one subject have most edges anyway, and plain loops over it are the fastest.
    private (double[] Edges, double[] Strength) Edges()
    {
        var postings = new List<(int Sentence, double Weight)>?[_termCount];
        var edges = new double[Count * Count];
        var strength = new double[Count];
        for (var i = 0; i < Count; i++)
        {
            var row = edges.AsSpan(i * Count, i);
            foreach (var (term, weight) in _vectors[i])
            {
                var sentences = postings[term] ??= [];
                foreach (var (earlier, earlierWeight) in sentences) row[earlier] += weight * earlierWeight;
                sentences.Add((i, weight));
            }

            for (var earlier = 0; earlier < i; earlier++)
            {
                if (row[earlier] <= MinSimilarity) row[earlier] = 0;
                edges[(earlier * Count) + i] = row[earlier];
                strength[i] += row[earlier];
                strength[earlier] += row[earlier];
            }
        }

        return (edges, strength);
    }
}
