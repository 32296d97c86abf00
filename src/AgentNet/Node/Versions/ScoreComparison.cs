using AgentNet.AI.Evaluation.Scores;
using AgentNet.Versions;
using static System.FormattableString;

namespace AgentNet.Node.Versions;

/// <summary>The scores with one name for one capability, on a new version and on its baseline. Each has a sum for each tenant.</summary>
internal sealed class ScoreComparison(IReadOnlyList<ScoreSums> candidate, IReadOnlyList<ScoreSums> baseline)
{
    private readonly (long Count, double Sum) _candidate = Sum(candidate);
    private readonly (long Count, double Sum) _baseline = Sum(baseline);

    /// <param name="comparisons">See <see cref="ScoreTest.IsWorse"/>.</param>
    public bool IsWorse(int comparisons) => ScoreTest.IsWorse(_candidate, _baseline, comparisons);

    /// <summary>Returns a tenant without whose scores the new version is not clearly worse, or null if there is none.</summary>
    public string? FindDecidingTenant(int comparisons) => candidate.Concat(baseline).Where(sums => sums.Tenant != "").GroupBy(sums => sums.Tenant)
        .FirstOrDefault(own => !ScoreTest.IsWorse(Without(_candidate, own, candidate), Without(_baseline, own, baseline), comparisons))?.Key;

    public string Describe() =>
        $"'{candidate[0].Capability}' has a mean '{candidate[0].Name}' of {Describe(_candidate)}, and on {baseline[0].Version} of {Describe(_baseline)}.";

    private static string Describe((long Count, double Sum) scores) => Invariant($"{scores.Sum / scores.Count:0.00} in {scores.Count} tasks");

    private static (long Count, double Sum) Sum(IEnumerable<ScoreSums> all) => (all.Sum(sums => sums.Count), all.Sum(sums => sums.Sum));

    private static (long Count, double Sum) Without((long Count, double Sum) all, IEnumerable<ScoreSums> tenant, IReadOnlyList<ScoreSums> side)
    {
        var own = Sum(tenant.Where(sums => sums.Version == side[0].Version));
        return (all.Count - own.Count, all.Sum - own.Sum);
    }
}
