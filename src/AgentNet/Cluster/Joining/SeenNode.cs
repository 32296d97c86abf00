namespace AgentNet.Joining;

/// <summary>What this node knows about a node of the cluster.</summary>
/// <param name="Id">See <see cref="NodeId"/>.</param>
/// <param name="IsReachable">Whether all nodes that monitor it get answers from it.</param>
/// <param name="HasGossip">Whether it has received the newest state of the cluster. Then it is alive, even if some nodes cannot reach it.</param>
internal sealed record SeenNode(string Id, bool IsReachable, bool HasGossip);
