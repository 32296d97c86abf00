namespace AgentNet.Balancing;

/// <summary>Prefers the agent that is predicted to end the task first, and gives a few tasks to others to measure them.</summary>
internal sealed class Fastest : IBalancingStrategy
{
    public const string StrategyName = "fastest";

    /// <summary>At most one in this many tasks goes to an agent whose measurement is outdated.</summary>
    public const int TasksPerTrial = 20;

    public string Name => StrategyName;

    // Trials come before all predictions, the longest idle agent first. A failure needs another attempt, so an agent that fails quickly is not fast.
    public double Score(AgentLoad agent) => agent.IsDueForTrial
        ? 1.0 / (1 + agent.LastChosen)
        : -(agent.Running + 1) * agent.ExpectedSeconds / agent.Success;
}
