using System.CommandLine;
using AgentNet.Cli.Output;
using AgentNet.Common.Text;
using AgentNet.People;

namespace AgentNet.Cli.Commands;

/// <summary>Lists who has approved or denied what.</summary>
internal static class DecisionsCommand
{
    public static CliCommand Create()
    {
        var limit = new Option<int?>("--limit") { HelpName = "N", Description = "How many to list, up to 1000; by default 50", CustomParser = Number.Between(1, 1000) };
        var page = new PageOption();
        var command = new CliCommand("decisions", "Lists the decisions about approvals, the newest first", "agentnet decisions") { limit, page };
        command.SetAction(async context =>
        {
            var size = context.Get(limit) ?? 50;
            var found = await context.GetAsync<List<Decision>>("/v1/decisions", ("pageSize", $"{size}"), ("before", context.Get(page)));
            Column[] columns = [Column.Optional("DECIDED"), "OUTCOME", Column.Optional("BY"), Column.Optional("FOR"), "QUESTION", Column.Optional("NOTE")];
            context.Print(found, () => context.PrintTable(columns, found.Select(ToRow)));
            if (found.Count == size) PageOption.SuggestNext(context, $"{found[^1].Number}");
        });
        return command;
    }

    private static string?[] ToRow(Decision decision)
    {
        var edits = decision.Edited?.Select(name => decision.Arguments is { } all ? $"{name}={all.GetProperty(name)}" : name) ?? [];
        var note = string.Join(' ', edits.Append(decision.Reason).OfType<string>());
        return
        [
            Format.Time(decision.At),
            decision.Outcome.ToString().ToLowerInvariant(),
            decision.By,
            decision.Addressee?.ToString(),
            InvisibleText.Mark(decision.Text ?? decision.Tool ?? decision.QuestionId),
            note == "" ? null : note,
        ];
    }
}
