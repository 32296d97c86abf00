namespace AgentNet.Storage;

/// <summary>All that the journal has of an agent.</summary>
/// <param name="Values">Its snapshot, if it has one, and then the later events.</param>
internal sealed record StoredAgent(long LastSequenceNr, List<IMessage> Values);
