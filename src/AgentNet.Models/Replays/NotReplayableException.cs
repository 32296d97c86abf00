namespace AgentNet.ReadyAgents.Replays;

/// <summary>Says why one task is skipped. The replay goes on with the next one.</summary>
internal sealed class NotReplayableException(string reason) : Exception(reason);
