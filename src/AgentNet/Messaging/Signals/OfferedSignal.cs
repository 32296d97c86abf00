namespace AgentNet.Messaging.Signals;

/// <summary>A signal that a task can take, unless another task is faster.</summary>
/// <param name="Id">Includes the tenant.</param>
/// <param name="Stored">The content as it is stored. Large content is null, and is read when the signal is taken.</param>
internal sealed record OfferedSignal(string Id, bool IsForAll, DateTimeOffset SentAt, byte[]? Stored);
