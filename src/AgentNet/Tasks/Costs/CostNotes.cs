using System.Globalization;

namespace AgentNet.Tasks.Costs;

/// <summary>The words of a report, for the command and the dashboard.</summary>
internal static class CostNotes
{
    public static string FormatCost(double cost) => cost.ToString(cost is 0 or >= 100 ? "N2" : cost >= 0.0001 ? "N4" : "N6", CultureInfo.InvariantCulture);

    public static string CostOf(CostSums sums) => sums.Requests > 0 && sums.UnpricedRequests == sums.Requests ? "no price" : FormatCost(sums.Cost);

    /// <summary>A reservation for a model without prices has no cost, which must not read as free.</summary>
    public static string UnconfirmedOf(CostSums sums) =>
        sums.UnconfirmedRequests == 0 ? "" : sums.UnconfirmedCost > 0 ? FormatCost(sums.UnconfirmedCost) : $"{Number(sums.UnconfirmedTokens)} tokens";

    public static string NameOf(CostRow row) => row.Name == "" ? "(none)" : row.Name;

    /// <summary>Says what the total lacks, and what the rest is.</summary>
    public static IEnumerable<string> Of(CostReport report)
    {
        var total = report.Total;
        if (total.UnconfirmedRequests > 0)
        {
            yield return $"Not in the total: {Requests(total.UnconfirmedRequests)} whose node died before it reported the usage. "
                + $"Reserved for them: {Number(total.UnconfirmedTokens)} tokens"
                + (total.UnconfirmedCost > 0 ? $" and a cost of {FormatCost(total.UnconfirmedCost)}." : ".");
        }

        if (total.UnpricedRequests > 0)
            yield return $"The cost lacks {Requests(total.UnpricedRequests)} to models without prices. Set Models:NAME:InputPrice and Models:NAME:OutputPrice.";
        if (total.EstimatedRequests > 0) yield return $"The tokens of {Requests(total.EstimatedRequests)} are estimated, since the model did not report them.";
        if (report is { By: CostQuery.ByLabel, Rest: null, Rows.Count: > 0 } && report.Rows.Sum(row => row.Sums.Requests) != total.Requests)
            yield return "The rows do not add up to the total, since a task can have no label or several.";
        if (report.Rest is null || report.HasMore) yield break;

        if (report.By == CostQuery.ByLabel) yield return "The rest are tasks without this label, and those of forgotten users.";
        else yield return "The rest are forgotten users.";
    }

    private static string Number(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Requests(long count) => count == 1 ? "1 request" : $"{Number(count)} requests";
}
