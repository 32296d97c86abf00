using System.Collections;
using System.Runtime.Serialization;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.State;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace AgentNet.Tests.Messages;

public sealed class ProtobufSerializerTests : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("test", NodeConfiguration());

    public static TheoryData<string> MessageTypes => [.. Types.Select(type => type.Name)];

    private static IEnumerable<MessageDescriptor> Types => AgentnetReflection.Descriptor.Dependencies.SelectMany(file => file.MessageTypes);

    public void Dispose() => _system.Dispose();

    [Theory]
    [MemberData(nameof(MessageTypes))]
    public void Every_message_arrives_as_it_was_sent(string type)
    {
        var message = Fill(Types.Single(known => known.Name == type), depth: 3);

        Travel(message).ShouldBe(message);
    }

    [Fact]
    public void So_does_a_bucket_of_the_registry()
    {
        var bucket = AgentBucket.FromMessage((RegisteredAgents)Fill(RegisteredAgents.Descriptor, depth: 3));

        Travel(bucket).ShouldBe(bucket);
    }

    [Fact]
    public void So_does_a_bucket_of_the_shared_state()
    {
        var bucket = StateBucket.FromMessage((StateFields)Fill(StateFields.Descriptor, depth: 4));

        Travel(bucket).ShouldBe(bucket);
    }

    [Fact]
    public void What_only_a_newer_build_knows_is_refused() =>
        Should.Throw<SerializationException>(() => _system.Serialization.Deserialize([], 4712, "FromTheFuture"));

    private object Travel(object message)
    {
        var serializer = (SerializerWithStringManifest)_system.Serialization.FindSerializerFor(message);
        return _system.Serialization.Deserialize(serializer.ToBinary(message), serializer.Identifier, serializer.Manifest(message));
    }

    /// <summary>A message that has something in every field.</summary>
    private static IMessage Fill(MessageDescriptor type, int depth)
    {
        var message = type.Parser.ParseFrom([]);
        foreach (var field in type.Fields.InDeclarationOrder())
        {
            if (field.FieldType == FieldType.Message && depth == 0) continue;

            if (field.IsMap) ((IDictionary)field.Accessor.GetValue(message)).Add(PartOf("key"), PartOf("value"));
            else if (field.IsRepeated) ((IList)field.Accessor.GetValue(message)).Add(ValueOf(field, depth));
            else field.Accessor.SetValue(message, ValueOf(field, depth));

            object PartOf(string name) => ValueOf(field.MessageType.FindFieldByName(name), depth);
        }

        return message;
    }

    private static object ValueOf(FieldDescriptor field, int depth) => field.FieldType switch
    {
        FieldType.Message => Fill(field.MessageType, depth - 1),
        FieldType.String => field.Name,
        FieldType.Bytes => ByteString.CopyFromUtf8(field.Name),
        FieldType.Bool => true,
        FieldType.Double => 0.5,
        FieldType.Int64 => (long)field.FieldNumber,
        FieldType.Fixed64 => (ulong)field.FieldNumber,
        FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, 1),
        _ => field.FieldNumber,
    };

    private static Config NodeConfiguration()
    {
        using var file = typeof(AgentBucket).Assembly.GetManifestResourceStream("node.conf")!;
        using var reader = new StreamReader(file);
        return ConfigurationFactory.ParseString(reader.ReadToEnd()).WithFallback(ProtobufSerializer.Bindings);
    }
}
