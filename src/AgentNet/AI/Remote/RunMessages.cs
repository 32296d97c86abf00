using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Remote;

/// <summary>Prepares the messages that a <see cref="NetworkAgent"/> sends.</summary>
internal static class RunMessages
{
    /// <summary>Turns the answer of an agent into a message of the user if there is no other, since a model would take it for its own words.</summary>
    public static List<ChatMessage> ToRequest(List<ChatMessage> messages)
    {
        if (messages is not [.., var last] || last.Role != ChatRole.Assistant || messages.Exists(message => message.Role == ChatRole.User)) return messages;

        var start = messages.FindIndex(message => message.Role == ChatRole.Assistant);
        List<ChatMessage> request = messages[..start];
        foreach (var message in messages[start..])
        {
            List<AIContent> said = [.. message.Contents.Where(IsTextOrFile)];
            if (message.Role == ChatRole.System) request.Add(message);
            else if (said.Count > 0) request.Add(new ChatMessage(ChatRole.User, said));
        }

        return request;
    }

    /// <summary>Replaces references to files of the caller's conversation by the files, since each conversation reads only its own.</summary>
    public static async Task LoadFilesAsync(List<ChatMessage> messages, ITranscript exchange)
    {
        for (var index = 0; index < messages.Count; index++)
        {
            if (!messages[index].Contents.Any(MessageFiles.IsStored)) continue;

            List<AIContent> contents = [];
            foreach (var content in messages[index].Contents)
                contents.Add(content is HostedFileContent reference && await exchange.FindFileAsync(reference.FileId) is { } file ? file : content);
            messages[index] = messages[index].Clone();
            messages[index].Contents = contents;
        }
    }

    /// <summary>Replaces the text of an upload by its file, if the agent takes that. As text, it would pass for the person's trusted words.</summary>
    public static async Task<List<ChatMessage>> RestoreFilesAsync(List<ChatMessage> messages, ITranscript exchange, Capability capability)
    {
        List<ChatMessage> restored = [.. messages];
        foreach (var (index, message) in messages.Index().Where(one => one.Item.Role == ChatRole.User))
        {
            foreach (var (place, content) in message.Contents.Index())
            {
                if (content.AdditionalProperties?.GetValueOrDefault(MessageFiles.SourceProperty) is not { } id) continue;
                if (await exchange.FindFileAsync($"{id}") is not { } file || !FileRules.Takes(capability, file)) continue;

                var contents = restored[index].Contents.ToList();
                contents[place] = file;
                restored[index] = message.Clone();
                restored[index].Contents = contents;
            }
        }

        return restored;
    }

    /// <summary>Returns what is equal when a replay makes the same run: JSON without the ids and times of messages.</summary>
    /// <param name="place">The steps around the run. A replay may skip these, so equal runs in different ones cannot be told apart by counting.</param>
    public static byte[] Identify(ChatInput input, string place, string? conversation)
    {
        var options = input.Options?.Clone();
        options?.AdditionalProperties = null;
        var messages = input.Messages.Select(message => new { message.Role, message.Text, Others = message.Contents.Select(Identify).OfType<object>() });
        return JsonSerializer.SerializeToUtf8Bytes(new { place, conversation, messages, options }, ChatInput.Json);
    }

    private static object? Identify(AIContent content) => content switch
    {
        DataContent file => TaskIds.Hash(file.Data.ToArray()),
        UriContent link => link.Uri,
        HostedFileContent hosted => hosted.FileId,
        FunctionCallContent call => new { call.Name, call.Arguments },
        FunctionResultContent result => result.Result,
        _ => null,
    };

    private static bool IsTextOrFile(AIContent content) => content is TextContent { Text: not "" } or DataContent or UriContent or HostedFileContent;
}
