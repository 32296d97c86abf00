using AgentNet.Cli.Output;
using AgentNet.Gateway.Cluster;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Cli.Commands;

internal static class StatsCommand
{
    public static CliCommand Create()
    {
        var command = new CliCommand("stats", "Prints how much work there is, how fast it goes, and what fails", "agentnet stats");
        command.SetAction(async context =>
        {
            var statistics = await context.GetAsync<StatisticsResource>("/v1/statistics");
            var cluster = await context.GetAsync<ClusterResource>("/v1/cluster");
            context.Print(statistics, () =>
            {
                context.PrintFields(FieldsOf(statistics, cluster));
                if (statistics.Capabilities.Count == 0) return;

                context.Out.WriteLine();
                context.PrintTable(["CAPABILITY", "QUEUED", "RUNNING", "COMPLETED", "FAILED", Column.Optional("MEDIAN"), Column.Optional("99 %")], statistics.Capabilities.Select(ToRow));
            });
        });
        return command;
    }

    private static IEnumerable<(string, string?)> FieldsOf(StatisticsResource statistics, ClusterResource cluster)
    {
        var tasks = statistics.Tasks;
        var running = tasks.InProgress + tasks.Assigned - statistics.Capabilities.Sum(work => work.WaitingRunning);
        var queued = statistics.Capabilities.Count == 0 ? tasks.Pending : statistics.Capabilities.Sum(work => work.Queued - work.WaitingQueued);
        var open = $"{running} running, {queued} queued, {statistics.Open - running - queued} waiting or held";
        var ended = $"{tasks.Completed} completed, {tasks.Failed} failed, {tasks.TimedOut} timed out, {tasks.Cancelled} cancelled";

        // Clients of a tenant see only these figures, for its own tasks.
        if (statistics.Coordinator == "") return [("open", open), ("ended", ended)];

        return
        [
            ("open", $"{statistics.Open} of at most {statistics.MaxOpen}: {open}"),
            ("ended", ended),
            ("repeated", $"{tasks.Retried} attempts failed and were retried, {tasks.LateResults} results came too late"),
            ("rate", $"{statistics.EndedPerSecond:0.#} a second over the last minute, {statistics.SuccessRate:P1} of all successful"),
            ("end to end", Latency(statistics.EndToEnd)),
            ("execution", Latency(statistics.Execution)),
            ("coordinator", $"on {Format.NodeOf(statistics.Coordinator, cluster)} since {Format.Time(statistics.StartedAt)}, epoch {statistics.Epoch}"),
            ("store", Format.Size(statistics.StoreBytes)),
        ];
    }

    private static string? Latency(LatencyResource? latency) =>
        latency is null ? null : $"half within {Format.Duration(latency.P50)}, 99 % within {Format.Duration(latency.P99)}, longest {Format.Duration(latency.Max)}";

    private static string?[] ToRow(WorkResource work) =>
    [
        work.Name, $"{work.Queued - work.WaitingQueued}", $"{work.Running - work.WaitingRunning}", $"{work.Completed}", $"{work.Failed}",
        Format.Duration(work.Execution?.P50), Format.Duration(work.Execution?.P99),
    ];
}
