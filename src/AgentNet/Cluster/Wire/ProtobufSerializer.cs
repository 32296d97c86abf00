using System.Runtime.Serialization;
using AgentNet.Registry;
using AgentNet.State;
using Akka.Serialization;
using Google.Protobuf.Reflection;

namespace AgentNet.Messages;

/// <summary>Writes every message, event and snapshot as Protobuf, under the message's own name.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ProtobufSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    /// <summary>Known to every journal.</summary>
    internal const int Id = 4712;

    internal const string TurnManifest = "Turn";
    private const string AgentBucketManifest = "AgentBucket";
    private const string StateBucketManifest = "StateBucket";

    private static readonly List<MessageDescriptor> Types =
        AgentnetReflection.Descriptor.Dependencies
            .Concat([AdmissionReflection.Descriptor, AnswersReflection.Descriptor, CostsReflection.Descriptor, FitnessReflection.Descriptor,
                PoolsReflection.Descriptor, RelaysReflection.Descriptor, UndoReflection.Descriptor, VersionsReflection.Descriptor])
            .SelectMany(file => file.MessageTypes).ToList();

    private static readonly Dictionary<string, MessageParser> Parsers = Types.ToDictionary(type => type.Name, type => type.Parser);

    /// <summary>The HOCON that binds the node's messages, and leaves those of the application to the Protobuf serializer of Akka.NET.</summary>
    internal static string Bindings =>
        $"akka.actor.serialization-bindings {{\n{string.Concat(Types.Select(type => $"\"{type.ClrType.FullName}, AgentNet.Rules\" = agentnet\n"))}}}";

    public override int Identifier => Id;

    public override string Manifest(object value) => value switch
    {
        AgentBucket => AgentBucketManifest,
        StateBucket => StateBucketManifest,
        _ => ((IMessage)value).Descriptor.Name,
    };

    public override byte[] ToBinary(object value) => value switch
    {
        AgentBucket agents => agents.ToMessage().ToByteArray(),
        StateBucket state => state.ToMessage().ToByteArray(),
        Turn turn => turn.Write(),
        _ => ((IMessage)value).ToByteArray(),
    };

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (manifest == AgentBucketManifest) return AgentBucket.FromMessage(RegisteredAgents.Parser.ParseFrom(bytes));
        if (manifest == TurnManifest) return Turn.Read(bytes);
        if (manifest == StateBucketManifest) return StateBucket.FromMessage(StateFields.Parser.ParseFrom(bytes));

        // A newer node may send what this build does not know. Akka drops the message and keeps the connection.
        return Parsers.TryGetValue(manifest, out var parser)
            ? parser.ParseFrom(bytes)
            : throw new SerializationException($"Unknown message '{manifest}': is the sender a newer version?");
    }
}
