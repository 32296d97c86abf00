namespace AgentNet.Signals;

/// <summary>A signal that tasks can still get.</summary>
/// <param name="Signal">Its name and key, such as "payment/17".</param>
/// <param name="ForAll">Whether all tasks that wait for it get it, and not only one.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KeptSignal(string Id, string Signal, bool ForAll, DateTimeOffset SentAt, DateTimeOffset KeptUntil);
