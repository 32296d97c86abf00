using System.CommandLine;
using AgentNet.Audit;
using AgentNet.Cli.Commands.Tasks;
using AgentNet.Cli.Output;
using AgentNet.Gateway.Audit;
using AgentNet.Storage;

namespace AgentNet.Cli.Commands;

internal static class AuditCommand
{
    public static CliCommand Create()
    {
        var client = new Option<string?>("--client") { HelpName = "NAME", Description = "Only what this client did" };
        var tenant = new Option<string?>("--tenant") { HelpName = "NAME", Description = "Only what clients of this tenant did" };
        var action = new Option<string?>("--action") { HelpName = "NAME", Description = "Only this action, such as agents.pause, or all that begin with a word, such as agents" };
        var target = new Option<string?>("--target") { HelpName = "ID", Description = "Only what was done to this agent, task, node or key" };
        var outcome = new Option<string?>("--outcome") { HelpName = "CODE", Description = "Only what ended so: done, or the code of an error, such as not-allowed" };
        var since = new Option<string?>("--since") { HelpName = "TIME", Description = "Only rows since this time, such as 7:00 or \"2026-12-17 10:00\", in your time zone" };
        var until = new Option<string?>("--until") { HelpName = "TIME", Description = "Only rows before this time" };
        var limit = new Option<int?>("--limit") { HelpName = "N", Description = "How many to show, up to 1000", DefaultValueFactory = _ => 20, CustomParser = Number.Between(1, 1000) };
        var command = new CliCommand("audit", "Lists who changed what, and what was refused, the newest first", "agentnet audit --outcome not-allowed")
        {
            client, tenant, action, target, outcome, since, until, limit,
        };
        command.Add(CreateVerify());
        command.SetAction(async context =>
        {
            var page = await context.GetAsync<AuditPageResource>(
                "/v1/audit", ("client", context.Get(client)), ("tenant", context.Get(tenant)), ("action", context.Get(action)), ("target", context.Get(target)),
                ("outcome", context.Get(outcome)), ("since", ReadTime(context.Get(since))), ("until", ReadTime(context.Get(until))),
                ("pageSize", $"{context.Get(limit)}"));
            context.Print(page, () => context.PrintTable(
                ["TIME", "CLIENT", Column.Optional("TENANT"), Column.Optional("ROLE"), "ACTION", "TARGET", "OUTCOME", Column.Optional("COUNT")], page.Rows.Select(ToRow)));
        });
        return command;
    }

    private static string? ReadTime(string? text) =>
        string.IsNullOrEmpty(text) ? null : PlainTime.Read(text, DateTimeOffset.UtcNow, TimeZoneInfo.Local, looksBack: true).ToString("O");

    private static CliCommand CreateVerify()
    {
        var backup = new Argument<string?>("FILE") { Description = "A backup of a data folder, instead of the cluster", Arity = ArgumentArity.ZeroOrOne };
        var head = new Option<string?>("--head") { HelpName = "HEAD", Description = "The newest row that a node has logged: shows whether it and all before it still exist" };
        var command = new CliCommand("verify", "Finds rows and ended tasks that were changed or deleted; without a running node, in the data folder", "agentnet audit verify") { backup, head };
        command.SetAction(async context =>
        {
            var report = context.Get(backup) is null && context.HasNode
                ? await context.GetAsync<AuditReport>("/v1/audit/verify", ("head", context.Get(head)))
                : await AuditVerifier.VerifyAsync(Open(context, context.Get(backup)), context.Get(head), context.CancellationToken);
            context.Print(report, () =>
            {
                foreach (var problem in report.Problems) context.Out.WriteLine(problem);
                if (report.Problems.Count == 0) context.Out.WriteLine($"{report.DescribeIntact()} The newest row is {report.Head}");
            });
            return report.Problems.Count == 0 ? ExitCode.Done : ExitCode.Failed;
        });
        return command;
    }

    private static AuditStore Open(CommandContext context, string? backup)
    {
        var database = new Database(context.Options);
        return backup is null && database.IsPostgres ? new AuditStore(database) : AuditStore.OfFile(backup ?? database.Path);
    }

    private static string?[] ToRow(AuditRowResource row) =>
        [Format.Time(row.At), row.Client, row.Tenant, row.Role, row.Action, row.Target, row.Outcome, row.Count == 1 ? "" : $"{row.Count}"];
}
