using A2A;

namespace AgentNet.Gateway.Protocols.A2A;

/// <summary>Reads the input of a capability from a message: its data, or else its text.</summary>
internal static class MessageInput
{
    public static Payload Read(Message message, string inputSchema)
    {
        if (message.Parts.Exists(part => part.ContentCase is not (PartContentCase.Data or PartContentCase.Text)))
            throw new A2AException("Agents of this cluster accept text and data. Send a file as a link in the text.", A2AErrorCode.ContentTypeNotSupported);

        var data = message.Parts.FindAll(part => part.ContentCase == PartContentCase.Data);
        return (data.Count, message.Parts.Count) switch
        {
            (1, _) => Payload.FromObject(data[0].Data),
            (0, > 0) => Payload.FromObject(TextInput.Of(string.Join("\n\n", message.Parts.Select(part => part.Text)), inputSchema)),
            _ => throw new A2AException("Send text, or one part with data that fits the skill.", A2AErrorCode.InvalidParams),
        };
    }
}
