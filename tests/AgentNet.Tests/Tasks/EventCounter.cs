using System.Runtime.CompilerServices;
using AgentNet.Common;
using AgentNet.Messages;
using Akka.Actor;
using Akka.Hosting;
using Akka.Serialization;

namespace AgentNet.Tests.Tasks;

/// <summary>A serializer that counts the events of tasks which its node receives from other nodes. The benchmarks use it too.</summary>
internal sealed class EventCounter(ExtendedActorSystem actors) : SerializerWithStringManifest(actors)
{
    // Akka.NET creates its serializers again when an extension adds settings.
    private static readonly ConditionalWeakTable<ActorSystem, Received> Counts = [];

    private readonly ProtobufSerializer _inner = new(actors);
    private readonly Received _received = Counts.GetOrCreateValue(actors);

    public override int Identifier => _inner.Identifier;

    // ConfigureAkka refuses to replace the node's serializer.
    public static void AddTo(AgentNetBuilder net) => net.Services.AddAkkaSetup((akka, _) =>
        akka.AddHocon($"akka.actor.serializers.agentnet = \"{typeof(EventCounter).AssemblyQualifiedName}\"", HoconAddMode.Prepend));

    public static long Read(ActorSystem node) => Interlocked.Read(ref Counts.GetOrCreateValue(node).Events);

    /// <summary>Whether the coordinator has confirmed that it sends this node no more turns.</summary>
    public static bool IsPaused(ActorSystem node) => Counts.GetOrCreateValue(node).IsPaused;

    public override string Manifest(object o) => _inner.Manifest(o);

    public override byte[] ToBinary(object obj) => _inner.ToBinary(obj);

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var message = _inner.FromBinary(bytes, manifest);
        if (message is Turn or LastTurn) _received.IsPaused = message is LastTurn;
        Interlocked.Add(ref _received.Events, message switch
        {
            Turn turn => turn.Events.Count,
            TurnsRelayed relayed => relayed.Turns.Sum(turn => turn.Events.Count),
            ResultsRelayed relayed => relayed.Ends.Count,
            _ => 0,
        });
        return message;
    }

    private sealed class Received
    {
        public long Events;
        public volatile bool IsPaused;
    }
}
