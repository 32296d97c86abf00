using System.Collections;
using AgentNet.AI.Inspection;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Watches what a function changes in its agent, so that a replay can make the same changes without running it.</summary>
internal sealed class FunctionEffects(FunctionInvocationContext invocation)
{
    private readonly Dictionary<string, JsonElement> _state = ReadState();
    private readonly string[] _tools = ToolsOf(invocation);

    public static void Repeat(FunctionOutcome outcome, FunctionInvocationContext invocation)
    {
        invocation.Terminate = outcome.Terminate;
        if (outcome.RemovedTools is { } removed && invocation.Options is { Tools: { } tools } options)
            options.Tools = [.. tools.Where(tool => !removed.Contains(tool.Name))];
        if (AIAgent.CurrentRunContext?.Session?.StateBag is not { } state) return;

        foreach (var key in outcome.RemovedState ?? []) state.TryRemoveValue(key);
        if (outcome.State is null) return;

        var changed = AgentSessionStateBag.Deserialize(JsonSerializer.SerializeToElement(outcome.State));
        foreach (DictionaryEntry entry in FrameworkInternals.ValuesOf(changed)) FrameworkInternals.ValuesOf(state)[entry.Key] = entry.Value;
    }

    public FunctionOutcome AddTo(FunctionOutcome outcome)
    {
        var (state, tools) = (ReadState(), ToolsOf(invocation));
        var changed = state.Where(now => !_state.TryGetValue(now.Key, out var before) || !JsonElement.DeepEquals(before, now.Value)).ToDictionary();
        return outcome with
        {
            Terminate = invocation.Terminate,
            State = changed.Count > 0 ? changed : null,
            RemovedState = OrNull(_state.Keys.Except(state.Keys)),
            RemovedTools = OrNull(_tools.Except(tools)),
            AddsTools = tools.Except(_tools).Any(),
        };
    }

    private static string[] ToolsOf(FunctionInvocationContext invocation) => [.. invocation.Options?.Tools?.ToArray().Select(tool => tool.Name) ?? []];

    private static string[]? OrNull(IEnumerable<string> names) => names.ToArray() is { Length: > 0 } some ? some : null;

    /// <summary>Leaves out the chat history, which is large, and which the agent writes again in a replay.</summary>
    private static Dictionary<string, JsonElement> ReadState()
    {
        Dictionary<string, JsonElement> values = [];
        if (AIAgent.CurrentRunContext is not { Session.StateBag: { Count: > 0 } state } run) return values;

        var history = run.Agent.GetService<ChatHistoryProvider>()?.StateKeys ?? [];
        foreach (DictionaryEntry entry in FrameworkInternals.ValuesOf(state))
        {
            var key = (string)entry.Key;
            if (!history.Contains(key) && FunctionResult.TryWrite(entry.Value, key) is { } json) values[key] = json;
        }

        return values;
    }
}
