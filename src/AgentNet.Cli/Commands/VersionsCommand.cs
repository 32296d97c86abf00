using System.CommandLine;
using AgentNet.Cli.Output;
using AgentNet.Node.Versions;
using AgentNet.Tasks.Costs;

namespace AgentNet.Cli.Commands;

internal static class VersionsCommand
{
    public static CliCommand Create()
    {
        var percent = new Argument<int?>("PERCENT")
        {
            Arity = ArgumentArity.ExactlyOne,
            Description = "From 0 to 100. With 100 the version gets all work, and is no longer compared",
            CustomParser = Number.Between(0, 100),
        };
        var command = new CliCommand("versions", "Lists the versions of programs, with their statistics for each capability", "agentnet versions")
        {
            CreateChange("share", "Gives a version a share of new work, and withdraws it if it is clearly worse", "shop 1.1.0 10", percent),
            CreateChange("withdraw", "Gives a version no new work; it finishes the tasks that it keeps", "shop 1.1.0"),
            CreateChange("retire", "Gives a version no new work, and lets other versions continue the tasks that it keeps", "shop 1.0.0"),
        };
        command.SetAction(async context => Print(context, await context.GetAsync<VersionList>("/v1/versions")));
        return command;
    }

    private static CliCommand CreateChange(string verb, string description, string example, Argument<int?>? percent = null)
    {
        var service = new Argument<string>("SERVICE") { Description = "The program, as `agentnet cluster` names it" };
        var version = new Argument<string>("VERSION") { Description = "Its version, which need not be running" };
        var command = new CliCommand(verb, description, $"agentnet versions {verb} {example}") { service, version };
        if (percent is not null) command.Add(percent);
        command.SetAction(async context => Print(context, await context.PostAsync<VersionList>(
            $"/v1/versions/{context.GetId(service)}/{context.GetId(version)}/{verb}", percent is null ? null : new { percent = context.Get(percent) })));
        return command;
    }

    private static void Print(CommandContext context, VersionList found) => context.Print(found, () =>
    {
        context.PrintTable(["SERVICE", "VERSION", "STATE", "NODES", "KEPT TASKS"], found.Versions.Select(ToRow));
        if (found.Capabilities.Count > 0)
        {
            context.Out.WriteLine();
            Column[] means = [Column.Optional("MEAN TIME"), Column.Optional("MEAN TOKENS"), "MEAN COST", "SCORES"];
            context.PrintTable(["CAPABILITY", "VERSION", "COMPLETED", "FAILED", "RETRIED", .. means], found.Capabilities.Select(ToRow));
        }

        PrintNotes(context, [.. found.Versions.Select(one => one.Note).OfType<string>()]);
    });

    public static void PrintNotes(CommandContext context, IReadOnlyList<string> notes)
    {
        if (notes.Count > 0) context.Out.WriteLine();
        foreach (var note in notes) context.Out.WriteLine(note);
    }

    private static string?[] ToRow(VersionInfo one) =>
        [one.Service, one.Version, one.Share is { } share ? $"{one.State} {share} %" : one.State, $"{one.Nodes}", $"{one.KeptTasks:N0}"];

    private static string?[] ToRow(VersionFigures work) =>
    [
        work.Capability, work.Version, $"{work.Completed:N0}", $"{work.Failed:N0}", $"{work.Retried:N0}", Format.Duration(work.MeanTime),
        work.MeanTokens > 0 ? $"{work.MeanTokens:N0}" : "", work.MeanCost is > 0 and var cost ? CostNotes.FormatCost(cost) : "",
        string.Join(", ", work.Scores.Select(score => $"{score.Name} {score.Mean:0.00} (n={score.Count})")),
    ];
}
