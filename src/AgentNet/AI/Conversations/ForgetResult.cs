namespace AgentNet.Agents;

/// <summary>What was deleted of a thread or a user, and what was not.</summary>
/// <param name="Turns">The number of turns that it remembered.</param>
/// <param name="Tasks">The number of deleted tasks, with failed ones and sub-tasks.</param>
/// <param name="Remains">Each place that may still have its text or name, in words.</param>
public sealed record ForgetResult(int Turns, int Tasks, IReadOnlyList<string> Remains);
