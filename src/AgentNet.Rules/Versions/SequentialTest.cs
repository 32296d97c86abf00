using AgentNet.Messages;

namespace AgentNet.Versions;

/// <summary>
/// Tests whether a candidate has clearly higher values than a baseline, such as failures. It bets that the next outcomes of the candidate are higher
/// than those of the baseline. If they are not, no way of betting wins on average, so the wealth ever reaches 1 / risk with a probability of at most
/// that risk (Ville's inequality). This is why the result can be checked after every outcome.
/// </summary>
internal static class SequentialTest
{
    // A candidate that is worse by less than this factor counts as equal.
    private const double Margin = 1.25;

    // Parts of the wealth. Small ones find small differences, and large ones find large differences quickly.
    private static readonly double[] Stakes = [0.1, 0.25, 0.5, 0.9];

    public static Evidence Begin() => new() { Candidate = new Outcomes(), Baseline = new Outcomes(), Wealth = { new double[Stakes.Length] } };

    /// <param name="value">The outcome as it is reported.</param>
    /// <param name="limit">Higher values count as this one, so that a single outcome cannot decide.</param>
    public static void Add(Evidence evidence, bool isCandidate, double value, double limit = 1)
    {
        var outcomes = isCandidate ? evidence.Candidate : evidence.Baseline;
        outcomes.Count++;
        outcomes.Sum += value;
        outcomes.UnusedCount++;
        if (value > 0) outcomes.UnusedSum += Math.Min(1, value / limit);

        // Each bet needs outcomes of both. So neither the shares of the versions matter, nor which one answers faster.
        if (evidence.Candidate.UnusedCount > 0 && evidence.Baseline.UnusedCount > 0)
            Bet(evidence, (TakeMean(evidence.Candidate) / Margin) - TakeMean(evidence.Baseline));
    }

    /// <param name="risk">The highest probability with which this is ever true for an equal candidate.</param>
    public static bool IsWorse(Evidence evidence, double risk) => evidence.Wealth.Sum() >= 1 / risk;

    private static void Bet(Evidence evidence, double gain)
    {
        // The capital of 1 is paid in over all bets, so that some is left for a candidate that gets worse after a good start.
        evidence.Bets++;
        var deposit = 1.0 / evidence.Bets / (evidence.Bets + 1) / Stakes.Length;
        for (var index = 0; index < Stakes.Length; index++) evidence.Wealth[index] = (evidence.Wealth[index] + deposit) * (1 + (Stakes[index] * gain));
    }

    private static double TakeMean(Outcomes outcomes)
    {
        var mean = outcomes.UnusedSum / outcomes.UnusedCount;
        outcomes.UnusedSum = 0;
        outcomes.UnusedCount = 0;
        return mean;
    }
}
