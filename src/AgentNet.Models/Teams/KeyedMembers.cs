using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Definitions;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Keeps the input of a team with keyed members the same in each replay, since their runs are recognized by their messages.</summary>
internal static class KeyedMembers
{
    /// <summary>Returns the stopped and failed exchanges that the first attempt has seen. More may have ended while the team slept.</summary>
    public static async Task<List<ChatMessage>> PinAsync(List<ChatMessage> ended, AIAgent agent, TeamMembers members, TaskContext context)
    {
        if (context.Exchange is not { Positions: var (last, open) } exchange) return ended;
        if (agent.GetService<IChatClient>() is not null || !members.ByName.Values.Any(member => member is NetworkAgent)) return ended;

        var now = new Seen(context.TaskId, context.History.LastOrDefault()?.TaskId, JsonSerializer.SerializeToElement(ended, ChatInput.Json), last, open);
        var first = await context.Steps.FindOrRunAsync("ended exchanges", () => Task.FromResult(now));

        // The next exchange reads those that this one has left out.
        if (first.TaskId == now.TaskId && first.After == now.After) exchange.Positions = (first.Last, first.Open);
        return first.Messages.Deserialize<List<ChatMessage>>(ChatInput.Json)!;
    }

    /// <param name="After">The task of the last turn before the exchange.</param>
    private sealed record Seen(string TaskId, string? After, JsonElement Messages, long Last, IReadOnlyList<long> Open);
}
