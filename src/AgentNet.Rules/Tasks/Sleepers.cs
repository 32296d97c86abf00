using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>The answer to a <see cref="SleeperQuery"/>.</summary>
/// <param name="Signalled">The numbers of all tasks for which signals have arrived, also of those that are in memory.</param>
/// <param name="Named">The tasks that commands name, directly or by their batch.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Sleepers(IReadOnlyList<TaskInfo> Due, IReadOnlySet<long> Signalled, IReadOnlyList<TaskInfo> Named)
{
    /// <summary>The other tasks of the trees in which these sleep.</summary>
    internal IReadOnlyList<TaskInfo> Relatives { get; init; } = [];
}
