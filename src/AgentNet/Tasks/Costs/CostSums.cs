using System.Data.Common;
using AgentNet.Costs;
using AgentNet.Messages;

namespace AgentNet.Tasks.Costs;

/// <summary>What requests to models have used. Cached tokens are part of the input, and reasoning tokens are part of the output.</summary>
/// <param name="EstimatedRequests">Requests whose tokens are estimated, since the model did not report them.</param>
/// <param name="UnpricedRequests">Requests to models without prices, which are missing in the cost.</param>
/// <param name="UnconfirmedRequests">Requests whose node died before it reported them. Their reserved tokens and cost are not part of the other sums.</param>
internal sealed record CostSums(
    long Requests, long InputTokens, long CachedTokens, long OutputTokens, long ReasoningTokens, double Cost,
    long EstimatedRequests, long UnpricedRequests, long UnconfirmedRequests, long UnconfirmedTokens, double UnconfirmedCost)
{
    /// <summary>The number of columns, which are in the order of the properties.</summary>
    public const int Count = 11;

    public static CostSums None { get; } = Of(new double[Count]);

    /// <summary>The share of the input that providers have read from their caches, from 0 to 1.</summary>
    public double CacheHitRate => InputTokens > 0 ? Math.Round((double)CachedTokens / InputTokens, 4) : 0;

    public static long[] ColumnsOf(ModelUse use)
    {
        var (step, usage) = (use.Step, use.Step.Usage);
        var (input, output, cost) = (CostUnits.Limit(usage.InputTokens), CostUnits.Limit(usage.OutputTokens), CostUnits.ToNanos(usage.Cost));
        if (use.IsReservation) return [0, 0, 0, 0, 0, 0, 0, 0, 1, input + output, cost];

        var (cached, reasoning) = (CostUnits.Limit(usage.CachedTokens), CostUnits.Limit(usage.ReasoningTokens));
        return [1, input, cached, output, reasoning, cost, step.IsEstimated ? 1 : 0, step.IsUnpriced ? 1 : 0, 0, 0, 0];
    }

    public static CostSums Read(DbDataReader row, int first) => Of([.. Enumerable.Range(first, Count).Select(row.GetDouble)]);

    public CostSums Plus(CostSums other, int factor = 1) => Of([.. ToColumns().Zip(other.ToColumns(), (own, added) => own + (factor * added))]);

    private static CostSums Of(double[] sums) => new(
        (long)sums[0], (long)sums[1], (long)sums[2], (long)sums[3], (long)sums[4], CostUnits.FromNanos(sums[5]),
        (long)sums[6], (long)sums[7], (long)sums[8], (long)sums[9], CostUnits.FromNanos(sums[10]));

    private double[] ToColumns() =>
    [
        Requests, InputTokens, CachedTokens, OutputTokens, ReasoningTokens, Math.Round(Cost * 1e9),
        EstimatedRequests, UnpricedRequests, UnconfirmedRequests, UnconfirmedTokens, Math.Round(UnconfirmedCost * 1e9),
    ];
}
