using System.Threading.Channels;
using AgentNet.Replication;
using Akka.DistributedData;

namespace AgentNet.State;

/// <summary>Writes each change of a bucket to a channel.</summary>
internal sealed class StateWatcher : ReceiveActor
{
    public StateWatcher(IActorRef replicator, BucketKey<StateBucket> key, ChannelWriter<StateBucket> changes)
    {
        Receive<Changed>(change => changes.TryWrite(change.Get(key)));
        replicator.Tell(Dsl.Subscribe(key, Self));
    }
}
