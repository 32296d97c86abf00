using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>What the coordinator knows about some tasks that are about to expire, and about their parents.</summary>
/// <param name="Needed">The tasks that a task in the coordinator's memory needs.</param>
/// <param name="InMemory">The tasks that are open, or have not reached the store yet, each with its <see cref="TaskInfo.RoundAfterNumber"/>.</param>
/// <param name="StoredTurn">While this is the last stored turn, a task that is neither in memory nor in the store does not exist.</param>
internal sealed record TasksInUse(IReadOnlySet<string> Needed, IReadOnlyDictionary<string, long> InMemory, long StoredTurn);
