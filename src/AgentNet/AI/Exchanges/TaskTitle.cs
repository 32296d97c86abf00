using AgentNet.Agents;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Exchanges;

/// <summary>Finds the beginning of what a user has asked, for lists of tasks. The caller checks the permission to read the input.</summary>
internal static class TaskTitle
{
    /// <summary>Returns null unless the input is a text or messages. It reads no input that is stored apart from its task, so a list needs no query.</summary>
    public static string? Of(TaskRequest task)
    {
        if (task.ParentId != "" || task.Input is not { } payload || !payload.TryRead(out var content)) return null;

        try
        {
            var input = ChatInput.Is(payload) ? ChatInput.Read(content) : FindText(task, content.Span) is { } text ? ChatInput.Of(text) : null;
            return input?.Messages is { } messages
                ? new TranscriptEntry([.. messages.Where(message => message is not null).Reverse()]) { Opening = input.Opening }.ToTitle()
                : null;
        }
        catch (Exception unreadable) when (unreadable is JsonException or NotSupportedException or InvalidOperationException or ArgumentException)
        {
            // One malformed input must not hide the whole list.
            return null;
        }
    }

    /// <summary>A message to an agent's class becomes an object with a single text.</summary>
    private static string? FindText(TaskRequest task, ReadOnlySpan<byte> content)
    {
        if (content is not [(byte)'"', ..] && !AgentId.IsConversation(task.Agent)) return null;

        var value = JsonElement.Parse(content);
        if (value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() == 1) value = value.EnumerateObject().Single().Value;
        return value.ValueKind == JsonValueKind.String ? value.GetString() : null;
    }
}
