using AgentNet.AI.Runs;
using AgentNet.Tasks.Callers;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Callers;

/// <summary>What a caller lends to the attempts of its run: its own agent, options and tools.</summary>
internal sealed class Loan(AgentCall call, RunAnswer answer) : WaitingCaller
{
    public AgentCall Call => call;

    public RunAnswer Answer => answer;

    /// <summary>The messages of the run. Null if the call only continues it.</summary>
    public IReadOnlyList<ChatMessage>? Messages { get; set; }

    /// <summary>What the agent has returned to a caller that does not stream.</summary>
    public AgentResponse? Response { get; set; }

    /// <summary>Returns when the caller has handled an update, and never if it has stopped the run.</summary>
    public async Task PassAsync(object attempt, string member, AgentResponseUpdate update, CancellationToken cancellationToken)
    {
        await answer.AddAsync(attempt, member, update.With(update.Contents.Select(WithException))).WaitAsync(cancellationToken);
        if (IsStopped) await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
    }

    /// <summary>The chain of a tool call turns an exception into a text for the model.</summary>
    public AIContent WithException(AIContent content) => content is FunctionResultContent result && ToolFailures.TryGetValue(result.CallId, out var error)
        ? new FunctionResultContent(result.CallId, result.Result) { Exception = error }
        : content;
}
