using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Http;
using AgentNet.Tasks.Costs;

namespace AgentNet.Gateway.Api.Costs;

/// <summary>Shows what models have cost. A client with a tenant sees only the costs of that tenant.</summary>
internal static class CostEndpoints
{
    public static void MapCosts(this IEndpointRouteBuilder routes) => routes.MapTopic("tasks", Permission.Operate).ForTenants()
        .MapGet("/costs", ReadAsync)
        .WithQuery(
            ApiParameter.Text("by", $"What to sum by: {string.Join(", ", CostQuery.Dimensions)}. The default is capability."),
            ApiParameter.Text("label", "Sums by the values of the label with this name."),
            ApiParameter.Text("tenant", "The name of a tenant."),
            ApiParameter.Text("since", "The first day in UTC, such as 2026-12-01, or a number of days including today, such as 30d, which is the default."),
            ApiParameter.Text("until", "The last day in UTC, such as 2026-12-31. The default is today."),
            ApiParameter.Number("limit", $"The number of rows, up to {CostQuery.MaxLimit}. The default is {CostQuery.UsualLimit}."),
            ApiParameter.Text("format", "json, or csv for a spreadsheet."))
        .Produces<CostReport>()
        .WithSummary("Sums the tokens and cost of language models, the most expensive first.");

    private static async Task<IResult> ReadAsync(HttpContext http, CostStore costs, TimeProvider clock)
    {
        var query = Query.Of(http);
        var (label, format) = (query.Text("label"), query.Text("format"));
        var by = query.Text("by") is { Length: > 0 } named ? named : label == "" ? CostQuery.ByCapability : CostQuery.ByLabel;
        if (!CostQuery.Dimensions.Contains(by)) throw Query.Invalid($"by is '{by}'. Use {string.Join(", ", CostQuery.Dimensions)}.");
        if (label != "" && by != CostQuery.ByLabel) throw Query.Invalid($"Costs are summed by one thing at a time. Leave out either by={by} or the label.");
        if (label.Contains('=')) throw Query.Invalid($"label is '{label}'. Use only its name, such as {label.Split('=')[0]}, to get a row for each value.");
        if (format is not ("" or "json" or "csv")) throw Query.Invalid($"format is '{format}'. Use json or csv.");

        var today = DateOnly.FromDateTime(clock.GetUtcNow().UtcDateTime);
        var until = query.Text("until");
        var last = until == "" ? today : ReadDate(until) ?? throw Query.Invalid($"until is '{until}'. Use a day such as 2026-12-31.");
        var first = ReadFirstDay(query.Text("since"), today, last);
        if (first > last) throw Query.Invalid($"The first day, {first:O}, is after the last one, {last:O}. Change since or until.");

        var limit = (int)query.Number("limit", format == "csv" ? CostQuery.MaxLimit : CostQuery.UsualLimit, min: 1, max: CostQuery.MaxLimit);
        var wanted = new CostQuery(by, first, last) { Tenant = TenantOf(http, query), Label = label, Limit = limit };
        var report = await costs.ReadAsync(wanted, http.RequestAborted);
        return format == "csv" ? Results.Text(CostCsv.Write(report), "text/csv; charset=utf-8") : GatewayJson.Answer(report);
    }

    private static DateOnly ReadFirstDay(string since, DateOnly today, DateOnly last)
    {
        if (since == "") return DaysUntil(last, CostQuery.UsualDays);
        if (since.EndsWith('d') && int.TryParse(since[..^1], out var days) && days > 0) return DaysUntil(today, days);
        return ReadDate(since)
            ?? throw Query.Invalid($"since is '{since}'. Costs are kept by days in UTC. Use 1d for today, 30d, or a day such as 2026-12-01.");

        static DateOnly DaysUntil(DateOnly end, int count) => DateOnly.FromDayNumber(Math.Max(0, end.DayNumber - count + 1));
    }

    private static DateOnly? ReadDate(string text) => DateOnly.TryParseExact(text, "O", out var date) ? date : null;

    private static string TenantOf(HttpContext http, Query query)
    {
        var (own, wanted) = (http.User.Tenant(), query.Text("tenant"));
        if (own == "") return wanted;
        return wanted == "" || wanted == own ? own : throw Query.Invalid($"tenant is '{wanted}', and this client sees only '{own}'.");
    }
}
