namespace AgentNet.State;

/// <summary>The number of nodes that must take part in a read or write before it returns. The others receive a write within moments.</summary>
public enum StateConsistency
{
    /// <summary>More than half of the nodes. Such a read sees all earlier writes by a majority.</summary>
    Majority,

    /// <summary>Only this node. Returns at once, even if the node is cut off from the others.</summary>
    Local,

    All,

    /// <summary>
    /// More than half of the nodes, and the database. If all writes of a key are conditional, such a read is never older than any answer about the key that
    /// a client had before. Writes treat this as <see cref="Majority"/>.
    /// </summary>
    Stored,
}
