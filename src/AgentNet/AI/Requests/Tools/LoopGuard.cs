using System.Text;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.Common.Compatibility;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Detects a model that repeats its calls although their results stay the same.</summary>
internal sealed class LoopGuard
{
    private const int WarnAfter = 5;
    private const int EndAfter = 8;

    // Members may pass a draft back and forth for a while.
    private const int MaxHandoffs = 16;

    // Programs of 0.3 had no limit, and those of 0.4 rely on one under all defaults.
    private const int EarlierMaxHandoffs = 100;

    private readonly HashSet<string> _known = [];
    private readonly Dictionary<string, (int Times, int Answer)> _repeated = [];

    /// <summary>Set when the task must end.</summary>
    public PermanentTaskException? Failure { get; private set; }

    /// <summary>Returns the result for the model, with a warning after several equal calls without a new one in between.</summary>
    /// <param name="answer">The number of the model's answer. Equal calls in one answer count once.</param>
    public object? Check(int answer, FunctionCallContent call, AIFunction? function, object? result)
    {
        var text = result is null or string or JsonElement ? $"{result}" : RequestHash.Of([], result is AIContent content ? new[] { content } : result);
        var polls = function?.GetService<PollingFunction>()?.Calls ?? 0;
        lock (_known) return Check(answer, call.Name, JsonSerializer.Serialize(call.Arguments, ChatInput.Json), result, text, polls);
    }

    /// <summary>Counts a call that a member of a team has made. Handoffs are a loop if the members make no new call between them.</summary>
    public void CheckHandoffs(string member, FunctionCallContent call, AgentNetOptions options)
    {
        var limit = options.Has(Change.HandoffLoopsEndSooner) ? MaxHandoffs : EarlierMaxHandoffs;
        var isHandoff = Handoffs.Is(call.Name);
        var key = isHandoff ? $"{member} {call.Name}" : ReplacedCalls.KeyOf(call);
        lock (_known)
        {
            if (_known.Add(key)) _repeated.Clear();
            if (!isHandoff || (_repeated[key] = (_repeated.GetValueOrDefault(key).Times + 1, 0)).Times < limit) return;
        }

        Failure = new PermanentTaskException(
            "agent-loops",
            $"'{member}' has handed the thread to the same member {limit} times, and no member has made a new call in between. "
            + "Correct the instructions and descriptions of the members.");
    }

    private object? Check(int answer, string function, string arguments, object? result, string resultText, int polls)
    {
        var call = TaskIds.Hash(Encoding.UTF8.GetBytes($"{function}\n{arguments}\n{resultText}"));

        // A new call or result is progress.
        if (_known.Add(call)) _repeated.Clear();
        var (times, last) = _repeated.GetValueOrDefault(call, (0, -1));
        if (last != answer) _repeated[call] = (++times, answer);
        if (times - polls >= EndAfter)
        {
            Failure = new PermanentTaskException(
                "agent-loops",
                $"The language model called {function} {times} times with the same arguments, and got the same result each time. "
                + "It made no new call in between. Correct the agent's instructions, or the function. "
                + "If the model is meant to poll, allow more calls with AllowPolling.");
        }

        if (times - polls < WarnAfter) return result;

        var warning = $"[You have made this call {times} times in a row, always with this result. Do something else, or answer with what you have.]";
        return ToolResult.PartsOf(result) is { } parts ? ToolResult.Write([.. parts, new TextContent(warning)]) : $"{result}\n\n{warning}";
    }
}
