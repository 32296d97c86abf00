using AgentNet.Balancing;

namespace AgentNet.AI.Evaluation.Replays;

/// <summary>What was recorded for the tasks of a capability, beside simulations of two strategies. See docs/ai/replay.md.</summary>
/// <param name="LeftOut">The tasks for which no strategy had a free choice, such as turns of conversations.</param>
/// <param name="Present">The simulation of the capability's own strategy. Its distance from the record shows how far to trust the other one.</param>
internal sealed record BalancingComparison(string Capability, int Tasks, int LeftOut, BalancingTimes Recorded, BalancingTimes Present, BalancingTimes Other)
{
    public string Note { get; init; } = "This is a simulation, and no task ran. It knows neither failures nor the load of other capabilities.";
}

/// <summary>The times from the arrival of tasks to their assignment and to their end.</summary>
/// <param name="Strategy">Null for the record.</param>
/// <param name="BusiestShare">The share of the tasks that the agent with the most has got, from 0 to 1.</param>
internal sealed record BalancingTimes(string? Strategy, bool IsSimulated, double MeanWaitMs, double MeanMs, long MedianMs, long P95Ms, double BusiestShare)
{
    public static BalancingTimes Of(string? strategy, IReadOnlyList<TaskRun> runs)
    {
        var times = runs.Select(run => run.EndedAt - run.ArrivedAt).Order().ToList();
        var most = runs.CountBy(run => run.AgentId).Max(agent => agent.Value);
        var wait = runs.Average(run => run.AssignedAt - run.ArrivedAt);
        return new BalancingTimes(strategy, strategy is not null, wait, times.Average(), Percentile(50), Percentile(95), (double)most / runs.Count);

        long Percentile(int percent) => times[((times.Count * percent) - 1) / 100];
    }
}
