namespace AgentNet.Signals;

/// <summary>What happened to a signal that was sent.</summary>
/// <param name="Wakes">The number of tasks that waited for the signal and get it.</param>
/// <param name="KeptUntil">Tasks that begin to wait before this time can get it. Null if the signal is not kept.</param>
/// <param name="Existing">Whether the same signal was sent before. It is not sent again.</param>
/// <param name="Starts">The tasks that the signal starts by AgentNet:Triggers; null if there are none.</param>
public sealed record SentSignal(string Id, int Wakes, DateTimeOffset? KeptUntil, bool Existing, IReadOnlyList<string>? Starts = null);
