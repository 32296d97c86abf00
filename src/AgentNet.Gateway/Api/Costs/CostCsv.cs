using System.Globalization;
using System.Text;
using AgentNet.Tasks.Costs;

namespace AgentNet.Gateway.Api.Costs;

/// <summary>Writes a report for a spreadsheet. Clients choose the names of people and labels, so none may be read as a formula.</summary>
internal static class CostCsv
{
    private const string Sums = "requests,inputTokens,cachedTokens,outputTokens,reasoningTokens,cost,"
        + "estimatedRequests,unpricedRequests,unconfirmedRequests,unconfirmedTokens,unconfirmedCost";

    public static string Write(CostReport report)
    {
        var hasTenants = report.By == CostQuery.ByPerson;
        var csv = new StringBuilder($"{report.By},{(hasTenants ? "tenant," : "")}{Sums}\r\n");
        foreach (var (name, tenant, sums) in report.Rest is { } rest ? report.Rows.Append(new CostRow("(rest)", null, rest)) : report.Rows)
        {
            csv.Append(Quote(name)).Append(',').Append(hasTenants ? $"{Quote(tenant ?? "")}," : "");
            csv.Append(CultureInfo.InvariantCulture, $"{sums.Requests},{sums.InputTokens},{sums.CachedTokens},{sums.OutputTokens},{sums.ReasoningTokens},");
            csv.Append(CultureInfo.InvariantCulture, $"{sums.Cost:0.#########},{sums.EstimatedRequests},{sums.UnpricedRequests},");
            csv.Append(CultureInfo.InvariantCulture, $"{sums.UnconfirmedRequests},{sums.UnconfirmedTokens},{sums.UnconfirmedCost:0.#########}\r\n");
        }

        return csv.ToString();
    }

    private static string Quote(string text)
    {
        var safe = new StringBuilder("\"");
        var beginsCell = true;
        foreach (var letter in text.Select(letter => char.IsControl(letter) ? ' ' : letter))
        {
            // In many countries, spreadsheets split at semicolons, and then ignore the quotes.
            if (beginsCell && letter is '=' or '+' or '-' or '@' or '＝' or '＋' or '－' or '＠') safe.Append('\'');
            safe.Append(letter, letter == '"' ? 2 : 1);
            beginsCell = letter == ';' || (beginsCell && (letter == '"' || char.IsWhiteSpace(letter)));
        }

        return safe.Append('"').ToString();
    }
}
