using Akka.DistributedData;

namespace AgentNet.Replication;

/// <summary>A group of entries of one kind that are replicated together.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IBucket : IReplicatedData
{
    /// <summary>The prefix of the keys of this kind.</summary>
    static abstract string KeyPrefix { get; }
}
