using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Models.Requests;
using AgentNet.Models.Teams;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Updates;

/// <summary>Reads a conversation from its transcript, for an agent that cannot continue its session.</summary>
internal sealed class RebuiltConversation(ExchangeWriter exchange, TaskContext context, TeamWarnings warnings)
{
    // Keyed members get the messages as the input of a task, and few models read more.
    private const int MaxTokens = 500_000;

    private CancellationToken Stop => context.CancellationToken;

    /// <summary>Returns all exchanges that have ended, with their calls.</summary>
    public async Task<List<ChatMessage>> ReadAsync()
    {
        warnings.NoteRebuilt(context.Capability, "what providers, executors and functions have kept in the session");

        var all = await Retry.WhileUnavailableAsync(() => UnfinishedExchanges.ReadAsync(exchange, [], context.Turn.ReplacedCalls, Stop), Stop);
        List<ChatMessage> messages = [.. await ReadTurnsWithoutExchangeAsync(), .. WithoutHandoffs(all.Ended)];
        var kept = HistoryFit.Shorten(messages, MaxTokens, question: messages.Count);
        if (!ReferenceEquals(kept, messages)) warnings.NoteRebuilt(context.Capability, $"the oldest messages, beyond {MaxTokens} tokens");
        return [.. kept];
    }

    /// <summary>Returns the id of the member that has answered last, or null. A replay gets the same one.</summary>
    /// <param name="ofAnswer">The last member of this answer before an update, if any.</param>
    public async Task<string?> FindActiveMemberAsync(TeamMembers members, string? ofAnswer, int generation)
    {
        if (members.Shape == "") return null;
        var name = await context.Steps.FindOrRunAsync($"active member {generation}", async () => ofAnswer ?? await ReadLastAuthorAsync() ?? "");
        if (name == "") return null;
        if (members.FindDirect(name) is { } member) return member.Agent.Id;

        warnings.NoteRebuilt(context.Capability, $"that '{name}' has answered last, since no member has this name. If it was renamed, use FormerlyNamed");
        return null;
    }

    /// <summary>The name of a handoff is a position in the earlier team.</summary>
    private static IEnumerable<ChatMessage> WithoutHandoffs(List<ChatMessage> messages)
    {
        HashSet<string> handoffs = [];
        foreach (var message in messages)
        {
            var kept = message.Clone();
            kept.Contents = [.. message.Contents.Where(content => !IsOfHandoff(content) && content is not TextContent { Text: "" })];
            if (kept.Contents.Count > 0) yield return kept;
        }

        // Some servers use the same id in each answer.
        bool IsOfHandoff(AIContent content)
        {
            if (content is FunctionResultContent result) return handoffs.Remove(result.CallId);
            if (content is not FunctionCallContent call || !Handoffs.Is(call.Name)) return false;
            handoffs.Add(call.CallId);
            return true;
        }
    }

    /// <summary>The first releases kept no transcript.</summary>
    private async Task<List<ChatMessage>> ReadTurnsWithoutExchangeAsync()
    {
        List<ChatMessage> messages = [];
        foreach (var turn in context.History.Where(turn => turn.LastPosition == 0))
        {
            if (await exchange.HasExchangeAsync(turn.TaskId)) continue;
            messages.Add(new ChatMessage(ChatRole.User, ChatInput.TextOf(await context.ReadContentAsync(turn.Input))));
            messages.Add(new ChatMessage(ChatRole.Assistant, ChatInput.TextOf(await context.ReadContentAsync(turn.Output))));
        }

        return messages;
    }

    private async Task<string?> ReadLastAuthorAsync()
    {
        var store = exchange.Services.Store;
        if (context.History is not [.., var turn]) return null;
        var entries = await Retry.WhileUnavailableAsync(
            async () => await store.FindPositionAsync(exchange.Owner, turn.TaskId, Stop) is { } at ? await store.ReadAsync(exchange.Owner, at, 1, Stop) : [],
            Stop);
        return entries.SelectMany(entry => entry.Messages).LastOrDefault(message => message.Role == ChatRole.Assistant)?.AuthorName;
    }
}
