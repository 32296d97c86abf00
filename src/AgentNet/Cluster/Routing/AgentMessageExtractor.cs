using AgentNet.Messages;
using Akka.Cluster.Sharding;

namespace AgentNet.Agents;

/// <summary>Tells sharding which agent a message is for, and which shard that agent belongs to.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentMessageExtractor() : HashCodeMessageExtractor(ConversationShards)
{
    // Must never change: nodes with different numbers would start the same conversation twice.
    private const int ConversationShards = 1000;

    public override string? EntityId(object message) => (message as IAgentMessage)?.AgentId;

    // Each agent of a pool is a shard of its own, so that sharding can place them one by one.
    public override string ShardId(string entityId, object? messageHint = null) =>
        AgentId.IsConversation(entityId) ? base.ShardId(entityId, messageHint) : entityId;
}
