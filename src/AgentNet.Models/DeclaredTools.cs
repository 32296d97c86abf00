using System.Text.Json;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models;

/// <summary>
/// The tools that the caller of a keyed agent has declared, as a handoff does. A call of one ends the answer, and the caller sends its result with the
/// next message.
/// </summary>
internal sealed class DeclaredTools(ChatInput input, AIAgent agent, AgentSession session)
{
    private const string OpenKey = "agentnet.openCalls";
    private const string NoResult = "The answer ended before this call had a result. Call it again if it is still needed.";

    public static IEnumerable<AITool> Of(ChatInput input) =>
        input.Tools?.Select(tool => AIFunctionFactory.CreateDeclaration(tool.Name, tool.Description, tool.Schema)) ?? [];

    /// <summary>
    /// Returns the messages of the run, such that each call of the conversation occurs once and has one result. Providers refuse anything else, and a
    /// team whose exchange has failed or still waits does not remember what it has sent.
    /// </summary>
    /// <param name="earlier">The messages before the input that the session lacks.</param>
    public IReadOnlyList<ChatMessage> PairCalls(IReadOnlyList<ChatMessage> earlier)
    {
        var open = session.StateBag.GetValue<string[]>(OpenKey, ChatInput.Json);
        if (open is null && input.Tools is null && !CallsOf(input.Messages).Any()) return [.. earlier, .. input.Messages];

        var history = agent.GetService<InMemoryChatHistoryProvider>()?.GetMessages(session) ?? [];
        var known = CallsOf(history.Concat(earlier)).Select(KeyOf).ToHashSet();
        var results = (open ?? []).ToDictionary(id => id, AIContent (id) => new FunctionResultContent(id, NoResult));
        var (calls, rest) = (new List<string>(), new List<ChatMessage>());
        foreach (var (index, message) in earlier.Concat(input.Messages).Index())
        {
            var kept = message.Clone();
            kept.Contents = [];
            foreach (var content in message.Contents)
            {
                if (content is FunctionCallContent call)
                {
                    if (index >= earlier.Count && known.Contains(KeyOf(call))) continue;
                    calls.Add(call.CallId);
                }

                if (content is not FunctionResultContent result) kept.Contents.Add(content);
                else if (calls.Remove(result.CallId)) kept.Contents.Add(Unquote(result));
                else if (results.ContainsKey(result.CallId)) results[result.CallId] = Unquote(result);
            }

            if (kept.Contents.Count > 0) rest.Add(kept);
        }

        return results.Count == 0 ? rest : [new ChatMessage(ChatRole.Tool, [.. results.Values]), .. rest];
    }

    /// <summary>Passes on an answer, and notes in the session which of its calls stay open.</summary>
    public IAsyncEnumerable<AgentResponseUpdate> Watch(IAsyncEnumerable<AgentResponseUpdate> updates) =>
        input.Tools is null && session.StateBag.GetValue<string[]>(OpenKey, ChatInput.Json) is null ? updates : WatchAsync(updates);

    private static IEnumerable<FunctionCallContent> CallsOf(IEnumerable<ChatMessage> messages) =>
        messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>();

    /// <summary>Some servers use the same id in each answer.</summary>
    private static string KeyOf(FunctionCallContent call) => $"{call.CallId} {call.Name} {JsonSerializer.Serialize(call.Arguments, ChatInput.Json)}";

    /// <summary>A text has become JSON on its way here, and the model would read it in quotation marks.</summary>
    private static FunctionResultContent Unquote(FunctionResultContent result) =>
        result.Result is JsonElement { ValueKind: JsonValueKind.String } text ? new FunctionResultContent(result.CallId, text.GetString()) : result;

    private async IAsyncEnumerable<AgentResponseUpdate> WatchAsync(IAsyncEnumerable<AgentResponseUpdate> updates)
    {
        var open = new HashSet<string>();
        await foreach (var update in updates)
        {
            open.UnionWith(update.Contents.OfType<FunctionCallContent>().Select(call => call.CallId));
            open.ExceptWith(update.Contents.OfType<FunctionResultContent>().Select(result => result.CallId));
            yield return update;
        }

        session.StateBag.SetValue(OpenKey, open.ToArray(), ChatInput.Json);
    }
}
