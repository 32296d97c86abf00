using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Sessions;

/// <summary>A message of a <see cref="ConversationLog"/>. Once a session has parsed it, later turns use that object again.</summary>
internal sealed class LoggedMessage(int number, byte[] json)
{
    private const int BytesOfObjects = 600;

    private readonly List<object?> _values = [];
    private DateTimeOffset? _createdAt;

    public int Number => number;

    public UInt128 Hash { get; } = HashOf(json);

    /// <summary>The memory that the message takes, roughly.</summary>
    public int Size => BytesOfObjects + (3 * Json.Length);

    public byte[] Json { get; } = json;

    public ChatMessage? Message { get; private set; }

    public static UInt128 HashOf(byte[] json) => MemoryMarshal.Read<UInt128>(SHA256.HashData(json));

    public void SetMessage(ChatMessage message)
    {
        _values.Clear();
        Message = message;
        _createdAt = message.CreatedAt;
        new Values(_values, isNew: true).Visit(message);
    }

    /// <summary>Whether there is an object for the next turn. One that was changed is dropped.</summary>
    public bool TryReuse()
    {
        // With the mark of the last turn, the framework would hand out the message itself instead of a copy.
        Message?.AdditionalProperties?.Remove(AgentRequestMessageSourceAttribution.AdditionalPropertiesKey);
        if (Message is not null && !Is(Message)) Message = null;
        return Message is not null;
    }

    /// <summary>
    /// Whether this is the message as it was stored, or a shallow copy of it. Any code of the agent may change a message in place. False also for
    /// contents of other than the usual kinds, which only their JSON can compare.
    /// </summary>
    public bool Is(ChatMessage message) => message.CreatedAt == _createdAt && new Values(_values, isNew: false).Visit(message);

    /// <summary>Lists the values of a message, or compares them with that list. All are immutable after reading JSON, so equal references suffice.</summary>
    private struct Values(List<object?> values, bool isNew)
    {
        private int _count;

        public bool Visit(ChatMessage message)
        {
            var isSame = Next(message.Role.Value) && Next(message.AuthorName) && Next(message.MessageId) && NextProperties(message.AdditionalProperties);
            for (var index = 0; isSame && index < message.Contents.Count; index++) isSame = NextContent(message.Contents[index]);
            return isSame && _count == values.Count;
        }

        private bool NextContent(AIContent content) =>
            Next(content) && content.Annotations is not { Count: > 0 } && NextProperties(content.AdditionalProperties) && content switch
            {
                TextContent text => Next(text.Text),
                TextReasoningContent reasoning => Next(reasoning.Text) && Next(reasoning.ProtectedData),
                FunctionCallContent call => Next(call.InformationalOnly ? call : null) && Next(call.Arguments) && NextArguments(call.Arguments),
                FunctionResultContent result => Next(result.Result),
                HostedFileContent file => Next(file.FileId) && Next(file.MediaType) && Next(file.Name),
                _ => false,
            };

        private bool NextArguments(IDictionary<string, object?>? arguments)
        {
            if (arguments is not Dictionary<string, object?> plain) return arguments is null;

            foreach (var (name, value) in plain)
                if (!Next(name) || !Next(value)) return false;
            return true;
        }

        private bool NextProperties(AdditionalPropertiesDictionary? properties)
        {
            if (properties is null) return true;

            // The framework marks each message that it takes from the history.
            foreach (var (name, value) in properties)
                if (name != AgentRequestMessageSourceAttribution.AdditionalPropertiesKey && (!Next(name) || !Next(value))) return false;
            return true;
        }

        private bool Next(object? value)
        {
            if (isNew) values.Add(value);
            return _count < values.Count && ReferenceEquals(values[_count++], value);
        }
    }
}
