using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;

namespace AgentNet.Durable;

/// <summary>What goes on in an attempt whose history has nothing to do itself.</summary>
/// <param name="Strands">The method, the code of each running step, and each request to the network, which has no code.</param>
/// <param name="Open">The operations whose outcomes the code has not received.</param>
/// <param name="Threads">The number of threads in the code.</param>
internal sealed record HistoryActivity(List<(Task? Running, CodeScope? Code)> Strands, IReadOnlyCollection<Operation> Open, int Threads);
