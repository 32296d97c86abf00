using System.Text;
using AgentNet.Definitions;
using AgentNet.Exchanges;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.ModelSteps;

/// <summary>Detects a model that repeats its calls although their results stay the same.</summary>
internal sealed class LoopGuard
{
    private const int WarnAfter = 5;
    private const int EndAfter = 8;

    private readonly HashSet<string> _known = [];
    private readonly Dictionary<string, (int Times, int Answer)> _repeated = [];

    /// <summary>Set when the task must end.</summary>
    public PermanentTaskException? Failure { get; private set; }

    public object? Check(ModelCall call, object? result)
    {
        lock (_known) return Check(call.Answer, call.Content.Name, JsonSerializer.Serialize(call.Content.Arguments, ChatInput.Json), result);
    }

    /// <summary>Returns the result for the model, with a warning after several equal calls without a new one in between.</summary>
    /// <param name="answer">The number of the model's answer. Equal calls in one answer count once.</param>
    public object? Check(int answer, string function, string arguments, object? result)
    {
        var call = TaskIds.Hash(Encoding.UTF8.GetBytes($"{function}\n{arguments}\n{result}"));

        // A new call or result is progress.
        if (_known.Add(call)) _repeated.Clear();
        var (times, last) = _repeated.GetValueOrDefault(call, (0, -1));
        if (last != answer) _repeated[call] = (++times, answer);
        if (times >= EndAfter)
            Failure = new PermanentTaskException("agent-loops", $"The language model called {function} {times} times with the same arguments, and got the same result each time. It made no new call in between. Correct the agent's instructions, or the function.");
        if (times < WarnAfter) return result;

        var warning = $"[You have made this call {times} times in a row, always with this result. Do something else, or answer with what you have.]";
        return ToolResult.PartsOf(result) is { } parts ? ToolResult.Write([.. parts, new TextContent(warning)]) : $"{result}\n\n{warning}";
    }
}
