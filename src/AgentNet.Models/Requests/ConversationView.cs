using System.Text.Json;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>What a model learns of its conversation beyond the session: the exchanges that wait, and messages that steer the current one.</summary>
/// <param name="later">Null unless later messages steer.</param>
/// <param name="notes">The index of the person's notes, if there are any.</param>
internal sealed class ConversationView(
    TaskContext context, ChatInput input, IReadOnlyList<ChatMessage> paused, LaterMessages? later, ChatMessage? notes)
{
    private readonly HashSet<string> _taken = [];
    private int? _pausedAt;

    /// <summary>Inserts the exchanges that wait before the message that the model answers.</summary>
    public List<ChatMessage> AddPaused(List<ChatMessage> messages)
    {
        // Later requests add messages at the end. If the server keeps the history, they have only the results of calls.
        var at = _pausedAt ??= FindInput(messages);
        if (messages.ElementAtOrDefault(at)?.Role == ChatRole.User) messages.InsertRange(at, paused);
        return messages;
    }

    /// <summary>Inserts the index of notes at the beginning, where it is the same in each turn. It has no place in the session.</summary>
    public IReadOnlyList<ChatMessage> AddNotes(IReadOnlyList<ChatMessage> messages, ChatOptions? options)
    {
        // A server that keeps the history has got it with the first request.
        if (notes is null || options?.ConversationId is not null) return messages;

        var at = messages.TakeWhile(message => message.Role == ChatRole.System).Count();
        return [.. messages.Take(at), notes, .. messages.Skip(at)];
    }

    /// <summary>Returns the messages that join the exchange before a request. They are stored, so that a replay sees the same conversation.</summary>
    /// <param name="isAnswered">Whether the answer to this request is stored already.</param>
    public async Task<IReadOnlyList<ChatMessage>> SteerAsync(int request, bool isAnswered)
    {
        var step = $"steering {request}";
        var joining = (await context.Steps.FindAsync(step))?.Deserialize<List<LaterMessages.Steering>>(ChatInput.Json);
        if (joining is null)
        {
            if (later is null || isAnswered || (joining = await later.FindAsync(_taken)) is []) return [];
            await context.Steps.SaveAsync(step, JsonSerializer.SerializeToElement(joining, ChatInput.Json));
        }

        foreach (var steering in joining)
        {
            _taken.Add(steering.TaskId);
            if (later is not null) await later.JoinAsync(steering);
            steering.Message.MessageId ??= steering.TaskId;
        }

        return joining.ConvertAll(steering => steering.Message);
    }

    /// <summary>The input of a keyed member has several messages of the user: the new request, and the words of the members before it.</summary>
    private int FindInput(List<ChatMessage> messages)
    {
        var first = input.Messages.FirstOrDefault(message => message.Role == ChatRole.User)?.Contents.FirstOrDefault();
        var at = messages.FindLastIndex(message => message.Role == ChatRole.User && message.Contents.Contains(first!));
        return at >= 0 ? at : Math.Max(0, messages.FindLastIndex(message => message.Role == ChatRole.User));
    }
}
