namespace AgentNet.Versions;

/// <summary>
/// Tests whether a candidate has clearly lower scores than a baseline. Scores arrive long after their tasks, so this test needs only their sums. It compares
/// confidence sequences: intervals that contain the true mean at all times, however often they are computed.
/// </summary>
internal static class ScoreTest
{
    private const double Risk = 0.02;

    // The intervals are tightest for about ten times as many scores.
    private const double Tuning = 10;

    /// <param name="candidate">The number and the sum of its scores, each from 0 to 1.</param>
    /// <param name="comparisons">The number of scores with other names or capabilities that are compared too, including this one.</param>
    public static bool IsWorse((long Count, double Sum) candidate, (long Count, double Sum) baseline, int comparisons = 1)
    {
        if (candidate.Count == 0 || baseline.Count == 0) return false;

        var risk = Risk / comparisons / 2;
        return (candidate.Sum / candidate.Count) + RadiusOf(candidate.Count, risk) < (baseline.Sum / baseline.Count) - RadiusOf(baseline.Count, risk);
    }

    // The normal mixture boundary of Robbins, for the largest variance that values from 0 to 1 can have.
    private static double RadiusOf(long count, double risk) => Math.Sqrt((count + Tuning) * Math.Log((count + Tuning) / (Tuning * risk * risk))) / (2 * count);
}
