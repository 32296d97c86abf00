using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>A function whose first equal calls the <see cref="LoopGuard"/> does not count.</summary>
internal sealed class PollingFunction(AIFunction function, int calls) : DelegatingAIFunction(function)
{
    public int Calls => calls;
}
