namespace AgentNet.Joining;

/// <summary>
/// Confirms to another node that an unreachable node still receives gossip. Akka.NET may tell that only to those that exchange gossip with it.
/// The question is the <see cref="NodeId"/>, and so is the confirmation.
/// </summary>
internal sealed class GossipWitness : ReceiveActor
{
    public const string Name = "witness";

    public GossipWitness(Cluster cluster) => Receive<string>(id =>
    {
        var state = cluster.State;
        if (state.Unreachable.Any(member => NodeId.Of(member.UniqueAddress) == id && state.SeenBy.Contains(member.Address))) Sender.Tell(id);
    });
}
