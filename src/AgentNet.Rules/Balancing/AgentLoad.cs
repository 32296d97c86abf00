using AgentNet.Messages;

namespace AgentNet.Balancing;

/// <summary>
/// An agent that could take a task, with moving averages of its performance at this capability.
/// Unknown agents start with 1 s, 1 task per second and 80 % success, and averages slowly return to these values.
/// </summary>
/// <param name="Running">The number of running attempts, for all capabilities.</param>
/// <param name="LastChosen">A number that grows with every choice; 0 if the agent was not chosen recently.</param>
/// <param name="Latency">Seconds from the choice of the agent to its result.</param>
/// <param name="Throughput">Tasks per second while the agent works.</param>
/// <param name="Success">The share of attempts that completed, from 0 to 1.</param>
public readonly record struct AgentLoad(
    RegisteredAgent Agent, int Running, long LastChosen, double Latency, double Throughput, double Success)
{
    /// <summary>Grows by 1 / weight each time the agent is chosen. Only used by weighted-round-robin.</summary>
    public double Turn { get; init; }

    /// <summary>The measured time of a task, or for a new agent that of the others. Only set for <see cref="Fastest"/>.</summary>
    internal double ExpectedSeconds { get; init; }

    /// <summary>Whether the agent should get this task in order to be measured. Only set for <see cref="Fastest"/>.</summary>
    internal bool IsDueForTrial { get; init; }

    /// <summary>The free share of the agent's concurrency, from 0 to 1.</summary>
    public double Free => 1 - ((double)Running / Agent.MaxConcurrency);
}
