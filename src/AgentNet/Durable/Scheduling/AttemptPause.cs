using AgentNet.Messages;

namespace AgentNet.Durable.Scheduling;

/// <summary>The end of an attempt after which its task goes on, at no cost in retries.</summary>
/// <param name="Until">When the next attempt starts at the latest.</param>
/// <param name="Result">What else the coordinator needs: whether the task sleeps, what wakes it earlier, or why it is held.</param>
internal sealed record AttemptPause(DateTimeOffset Until, AttemptResult Result);
