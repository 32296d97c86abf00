using System.Globalization;
using AgentNet.Common.Text;
using AgentNet.Language;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Registry;

/// <summary>Finds capabilities for a request in plain words: by meaning, by common words, and by how busy and reliable their agents are.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CapabilitySearch(AgentRegistry registry, DescriptorStore descriptors, TaskClient tasks, Embeddings embeddings)
{
    /// <summary>The score below which a capability most likely does not fit.</summary>
    public const double GoodScore = 0.2;

    // Measured with thirty requests in plain words: rare words help, and a higher weight of words misleads.
    private const double WeightOfWords = 0.25;

    /// <summary>Lists all capabilities by name.</summary>
    public async Task<IReadOnlyList<FoundCapability>> ListAsync(CancellationToken cancellationToken = default)
    {
        var offers = new List<(Capability Capability, string Agent)>();
        foreach (var agent in registry.View.Agents.DistinctBy(agent => agent.DescriptorHash))
            offers.AddRange((await descriptors.GetAsync(agent, cancellationToken)).Capabilities.Where(capability => !RegistryView.IsInternal(capability.Name)).Select(capability => (capability, agent.Name)));
        return [.. offers
            .GroupBy(offer => offer.Capability.Name, (_, same) => new FoundCapability(same.First().Capability, [.. same.Select(offer => offer.Agent).Distinct()]))
            .OrderBy(found => found.Capability.Name, StringComparer.Ordinal)];
    }

    /// <summary>Lists all capabilities, the best fit first. Without an embedding model they are ranked by words alone.</summary>
    public async Task<(IReadOnlyList<FoundCapability> Found, bool IsByMeaning)> RankAsync(string text, CancellationToken cancellationToken = default)
    {
        var all = await ListAsync(cancellationToken);
        var work = (await tasks.GetStatisticsAsync(cancellationToken)).Capabilities.ToDictionary(one => one.Name);
        var words = all.ToDictionary(one => one, one => Words.Terms($"{one.Capability.Name} {string.Join(' ', one.Agents)} {one.Capability.Description}").ToHashSet());
        var stopWords = StopWords.For(text);

        // The text after "Summarize:" says nothing about the capability.
        var beginning = text.Split([':', '\n'], 2)[0];
        if (Words.Terms(beginning).Any(term => !stopWords.Contains(term) && words.Values.Any(known => known.Contains(term)))) text = beginning;
        var wanted = await embeddings.FindAsync(text, cancellationToken);
        var weights = Words.Terms(text).Where(term => !stopWords.Contains(term)).Distinct()
            .ToDictionary(term => term, term => Math.Log(1 + ((all.Count + 1.0) / (words.Values.Count(known => known.Contains(term)) + 1))));

        // One after the other, because the first search may read each from the store.
        var ranked = new List<FoundCapability>();
        foreach (var one in all) ranked.Add(await RankAsync(one));
        return ([.. ranked.OrderByDescending(found => found.Score).ThenBy(found => found.Capability.Name, StringComparer.Ordinal)], wanted is not null);

        async Task<FoundCapability> RankAsync(FoundCapability found)
        {
            var shared = weights.Where(term => words[found].Contains(term.Key)).ToList();
            var score = shared.Sum(term => term.Value) / Math.Max(1, weights.Values.Sum());
            var why = shared.Count == 0 ? "" : $"it speaks of {string.Join(", ", shared.Select(term => term.Key))}";
            if (wanted is not null)
            {
                var name = found.Capability.Name.Replace('.', ' ').Replace('-', ' ');
                var meaning = Embeddings.Compare(wanted, await embeddings.OfAsync(name, found.Capability.Description, cancellationToken));
                score = (WeightOfWords * score) + ((1 - WeightOfWords) * meaning);
                why = string.Create(CultureInfo.InvariantCulture, $"{meaning * 100:0} % alike in meaning{(why == "" ? "" : $", and {why}")}");
            }

            var (readiness, state) = ReadinessOf(found.Capability.Name, work.GetValueOrDefault(found.Capability.Name) ?? new WorkStatistics());
            return found with { Score = Math.Max(0, score * readiness), Why = $"{why}{(why == "" ? "" : "; ")}{state}" };
        }
    }

    /// <summary>Lowers the score of a capability whose agents are busy or have failed, so that another one with an equal fit comes first.</summary>
    private (double Factor, string State) ReadinessOf(string capability, WorkStatistics work)
    {
        var able = registry.View.Offering(capability).Where(agent => registry.StatusOf(agent) == AgentStatus.Active).ToList();
        if (able.Count == 0) return (0.5, "no agent takes work now");

        var busy = Math.Min(1, (double)work.Running / able.Sum(agent => agent.MaxConcurrency));
        var failed = (double)work.Rated.Failed / Math.Max(1, work.Rated.Completed + work.Rated.Failed);
        return (1 - (0.1 * busy) - (0.1 * failed), string.Create(
            CultureInfo.InvariantCulture,
            $"{able.Count} {(able.Count == 1 ? "agent" : "agents")}{(busy == 0 ? "" : $", {busy * 100:0} % busy")}{(failed == 0 ? "" : $", {failed * 100:0} % of its tasks failed")}"));
    }
}
