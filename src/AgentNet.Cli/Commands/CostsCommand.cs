using System.CommandLine;
using System.Text;
using AgentNet.Cli.Output;
using AgentNet.Tasks.Costs;
using Microsoft.AspNetCore.WebUtilities;

namespace AgentNet.Cli.Commands;

internal static class CostsCommand
{
    public static CliCommand Create()
    {
        var by = new Option<string?>("--by") { Description = "What to sum by. The default is capability" };
        by.AcceptOnlyFromAmong([.. CostQuery.Dimensions]);
        var label = new Option<string?>("--label") { HelpName = "NAME", Description = "Sums by the values of this label, such as team" };
        var tenant = new Option<string?>("--tenant") { HelpName = "NAME", Description = "Only the costs of this tenant" };
        var since = new Option<string?>("--since")
        {
            HelpName = "DAYS", Description = "The last days with today, such as 7d, or the first day in UTC, such as 2026-12-01. The default is 30d",
        };
        var until = new Option<string?>("--until") { HelpName = "DAY", Description = "The last day, such as 2026-12-31. The default is today" };
        var limit = new Option<int?>("--limit")
        {
            HelpName = "N", Description = "How many rows to show. The default is 100, and all with --csv", CustomParser = Number.Between(1, CostQuery.MaxLimit),
        };
        var csv = new Option<bool>("--csv") { Description = "Prints CSV that is safe in a spreadsheet" };
        var command = new CliCommand("costs", "Sums the tokens and cost of language models", "agentnet costs --by person --since 7d")
        {
            by, label, tenant, since, until, limit, csv,
        };
        command.SetAction(async context =>
        {
            (string Name, string? Value)[] query =
            [
                ("by", context.Get(by)), ("label", context.Get(label)), ("tenant", context.Get(tenant)), ("since", context.Get(since)),
                ("until", context.Get(until)), ("limit", context.Get(limit)?.ToString()),
            ];
            if (context.Get(csv))
            {
                if (context.WantsJson) throw new AgentNetException("invalid-input", "Use either --csv or --json.");

                var path = QueryHelpers.AddQueryString("/v1/costs?format=csv", query.Select(part => KeyValuePair.Create(part.Name, part.Value)));
                context.Out.Write(Encoding.UTF8.GetString(await context.GetContentAsync(path)));
                return;
            }

            var report = await context.GetAsync<CostReport>("/v1/costs", query);
            context.Print(report, () => Print(context, report));
        });
        return command;
    }

    private static void Print(CommandContext context, CostReport report)
    {
        if (report.Days.Count == 0)
        {
            context.Tell($"No model was used from {report.FirstDay:O} to {report.LastDay:O}.");
            return;
        }

        List<CostRow> rows = [.. report.Rows];
        if (report.Rest is { } rest) rows.Add(new CostRow("(rest)", null, rest));
        rows.Add(new CostRow("total", null, report.Total));
        Column[] columns =
        [
            report.By.ToUpperInvariant(), "TENANT", "REQUESTS", "INPUT", Column.Optional("CACHED"), Column.Optional("HIT RATE"), "OUTPUT",
            Column.Optional("REASONING"), "COST", "UNCONFIRMED",
        ];
        var cells = rows.ConvertAll(ToRow);
        var shown = Enumerable.Range(0, columns.Length).Where(index => cells.Exists(row => !string.IsNullOrEmpty(row[index]))).ToList();
        context.PrintTable([.. shown.Select(index => columns[index])], cells.Select(row => shown.Select(index => row[index]).ToArray()));
        context.Tell($"From {report.FirstDay:O} to {report.LastDay:O}, in UTC.{(report.HasMore ? " --limit shows more rows." : "")}");
        foreach (var note in CostNotes.Of(report)) context.Tell(note);
    }

    private static string?[] ToRow(CostRow row)
    {
        var sums = row.Sums;
        return
        [
            CostNotes.NameOf(row), row.Tenant, $"{sums.Requests:N0}", $"{sums.InputTokens:N0}", sums.CachedTokens == 0 ? "" : $"{sums.CachedTokens:N0}",
            sums.CachedTokens == 0 ? "" : $"{sums.CacheHitRate:0%}", $"{sums.OutputTokens:N0}", sums.ReasoningTokens == 0 ? "" : $"{sums.ReasoningTokens:N0}",
            CostNotes.CostOf(sums),
            CostNotes.UnconfirmedOf(sums),
        ];
    }
}
