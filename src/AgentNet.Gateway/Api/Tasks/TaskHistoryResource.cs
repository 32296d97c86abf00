using AgentNet.Retries;

namespace AgentNet.Gateway.Tasks;

/// <summary>The operations of a task, in the order in which they began.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TaskHistoryResource(IReadOnlyList<TaskOperation> Operations);
