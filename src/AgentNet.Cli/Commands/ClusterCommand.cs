using AgentNet.Cli.Output;
using AgentNet.Gateway.Cluster;
using AgentNet.Storage;
using AgentNet.Storage.Replication;

namespace AgentNet.Cli.Commands;

internal static class ClusterCommand
{
    public static CliCommand Create()
    {
        var command = new CliCommand("cluster", "Lists the nodes; ends with 1 when one cannot be reached", "agentnet cluster");
        command.SetAction(async context =>
        {
            var cluster = await context.GetAsync<ClusterResource>("/v1/cluster");
            var drained = cluster.Members.Where(member => member.IsDrained == true).Select(member => member.Node).ToList();
            cluster = cluster with { Members = [.. cluster.Members.Select(member => member.WithDrained(drained))] };
            context.Print(cluster, () =>
            {
                PrintMembers(context, cluster.Members);
                VersionsCommand.PrintNotes(context, cluster.VersionNotes ?? []);
                if (cluster.Store is { } store)
                {
                    context.Out.WriteLine();
                    context.PrintTable(["REPLICA OF THE STORE", "STATUS", "LAST ENTRY", ""], store.Replicas.Select(replica => ToRow(replica, store)));
                    foreach (var replica in store.Replicas.Where(replica => replica is { IsReachable: true, CopyProblem: not null }))
                        context.Out.WriteLine($"{replica.Address}: {replica.CopyProblem}");
                }

                if (cluster.EarliestRelease is not { } release) return;

                context.Out.WriteLine();
                context.Out.WriteLine(release == ""
                    ? "No earlier release can read the store."
                    : $"The store can go back to release {Releases.NameOf(release)}; see docs/upgrading.md.");
            });
            return cluster.Members.All(member => member.IsReachable) ? ExitCode.Done : ExitCode.Failed;
        });
        return command;
    }

    private static void PrintMembers(CommandContext context, IReadOnlyList<MemberResource> members)
    {
        List<(Column Column, Func<MemberResource, string?> Read)> extras =
        [
            ("RELEASE", member => member.Release),
            ("REGION", member => member.Region),
            ("ZONE", member => member.Zone),
            ("RESOURCES", member => NodeResource.Describe(member.Resources)),
        ];
        extras.RemoveAll(extra => members.All(member => string.IsNullOrEmpty(extra.Read(member))));
        context.PrintTable(
            ["NODE", "STATUS", "SERVICE", "VERSION", "AGENTS", .. extras.Select(extra => extra.Column), Column.Optional("ADDRESS"), ""],
            members.Select(member => (string?[])
            [
                member.Name, member.IsReachable ? member.Status : "unreachable", member.Service, member.Version, $"{member.Agents}",
                .. extras.Select(extra => extra.Read(member)), member.Address, member.IsCoordinator ? "coordinator" : "",
            ]));
    }

    private static string?[] ToRow(ReplicaResource replica, StoreResource store) =>
        [replica.Address, StatusOf(replica), $"{replica.Entry}", replica.Address == store.Leader ? $"leader in term {store.Term}" : ""];

    private static string StatusOf(ReplicaResource replica) => replica switch
    {
        { IsReachable: false } => "unreachable",
        { IsFull: true } => "disk full",
        { CopiedBytes: { } copied } => $"{(replica.CopyProblem is null ? "copying" : "copy waits at")} {CopyProgress.Describe(copied, replica.CopyBytes ?? 0)}",
        _ => "up",
    };
}
