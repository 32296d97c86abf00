using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Exchanges;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Teams;

/// <summary>Passes the stopped, failed and replaced exchanges of a team on to its keyed members.</summary>
internal static class KeyedMembers
{
    /// <summary>
    /// Returns those that the first attempt has seen, since a replay recognizes runs by their messages. More may have ended while the team slept.
    /// </summary>
    public static async Task<List<ChatMessage>> PinAsync(
        List<ChatMessage> ended, AIAgent agent, TeamMembers members, int generation, TaskContext context)
    {
        if (context.Exchange is not { Positions: var (last, open) } exchange) return ended;
        if (agent.GetService<IChatClient>() is not null || !members.ByName.Values.Any(member => member is NetworkAgent)) return ended;

        var now = new Seen(context.TaskId, context.History.LastOrDefault()?.TaskId, JsonSerializer.SerializeToElement(ended, ChatInput.Json), last, open);
        var first = await context.Steps.FindOrRunAsync(generation == 0 ? "ended exchanges" : $"ended exchanges {generation}", () => Task.FromResult(now));

        // The next exchange reads those that this one has left out.
        if (first.TaskId == now.TaskId && first.After == now.After) exchange.Positions = (first.Last, first.Open);
        return first.Messages.Deserialize<List<ChatMessage>>(ChatInput.Json)!;
    }

    /// <summary>Removes the team's copies of the calls that a member has in its own conversation. Its model would take each for a second call.</summary>
    public static async Task<List<ChatMessage>> RemoveOwnCallsAsync(IReadOnlyList<ChatMessage> messages, TaskContext context)
    {
        HashSet<string> own = [];
        var calls = messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>();
        foreach (var made in calls.GroupBy(call => call.AdditionalProperties?.GetValueOrDefault(MemberCopy.TaskProperty)?.ToString()))
        {
            if (made.Key is { } task && await context.Transcript.HasExchangeAsync(task)) own.UnionWith(made.Select(call => call.CallId));
        }

        return [.. own.Count == 0 ? messages : messages.Select(WithoutOwn).Where(message => message.Contents.Count > 0)];

        ChatMessage WithoutOwn(ChatMessage message)
        {
            var kept = message.Clone();
            kept.Contents = [.. message.Contents.Where(content => !own.Contains(CallIdOf(content)))];
            return kept;
        }

        static string CallIdOf(AIContent content) => (content as FunctionCallContent)?.CallId ?? (content as FunctionResultContent)?.CallId ?? "";
    }

    /// <param name="After">The task of the last turn before the exchange.</param>
    private sealed record Seen(string TaskId, string? After, JsonElement Messages, long Last, IReadOnlyList<long> Open);
}
