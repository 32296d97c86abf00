namespace AgentNet.Signals;

/// <summary>A task that sleeps until it gets a signal.</summary>
/// <param name="Number">The order of submission.</param>
/// <param name="Signals">The signals of which one wakes it, such as "payment/17".</param>
/// <param name="Until">The time at which it stops waiting; null if it waits for any time.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WaitingTask(long Number, string TaskId, string Capability, IReadOnlyList<string> Signals, DateTimeOffset? Until);
