using AgentNet.AI.Requests.Tools;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>Declares functions that a model calls again and again until their result changes.</summary>
public static class FunctionPolling
{
    /// <summary>
    /// Lets a model poll a function, such as the status of a job. Otherwise, the eighth equal call with the same result fails
    /// the task with agent-loops. See docs/ai/model-agents.md.
    /// </summary>
    /// <param name="calls">The number of equal calls with the same result that do not count as a loop.</param>
    public static AIFunction AllowPolling(this AIFunction function, int calls)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(calls);
        return new PollingFunction(function, calls);
    }
}
