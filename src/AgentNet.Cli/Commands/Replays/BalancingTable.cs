using AgentNet.AI.Evaluation.Replays;

namespace AgentNet.Cli.Commands.Replays;

/// <summary>Shows the simulation of a balancing strategy.</summary>
internal static class BalancingTable
{
    public static void Print(CommandContext context, BalancingComparison comparison)
    {
        context.Out.WriteLine($"{ReplayTable.CountOf(comparison.Tasks)}. {comparison.Note}");
        context.PrintTable(
            ["", "MEAN WAIT", "MEAN", "MEDIAN", "P95", "BUSIEST AGENT"],
            [ToRow("recorded", comparison.Recorded), ToRow("simulated, as now:", comparison.Present), ToRow("simulated:", comparison.Other)]);
        if (comparison.LeftOut > 0) context.Tell($"Left out: {ReplayTable.CountOf(comparison.LeftOut)} with an agent, tags, version or strategy of their own.");
    }

    private static string?[] ToRow(string title, BalancingTimes times) =>
    [
        $"{title} {times.Strategy}".TrimEnd(), Format.Duration(times.MeanWaitMs), Format.Duration(times.MeanMs), Format.Duration(times.MedianMs),
        Format.Duration(times.P95Ms), $"{times.BusiestShare:P0}",
    ];
}
